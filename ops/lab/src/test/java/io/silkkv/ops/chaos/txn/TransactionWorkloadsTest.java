package io.silkkv.ops.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.ops.chaos.check.Finding;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionWorkloadsTest {
  @RegisterExtension final Seeded seeded = new Seeded();
  private final List<Finding> findings = new ArrayList<>();

  @Test
  void overlappingCallsOnAMapPassInEveryRound() {
    Lists lists = runLists(true);
    assertThat(findings).isEmpty();
    assertThat(lists.committed()).isGreaterThan(500);
  }

  @Test
  void aStoreThatOnlyChecksWrittenKeysIsFound() {
    var _ = runLists(false);
    assertThat(findings)
        .extracting(Finding::text)
        .isNotEmpty()
        .allMatch(text -> text.contains("cycle"));
  }

  /** Four callers read at their call, and validate and write at their return. */
  private Lists runLists(boolean validatesReads) {
    RandomGenerator random = seeded.random();
    Lists lists = new Lists(Lists.Recorder.NONE, findings::add);
    Map<String, String> store = new HashMap<>();
    List<Runnable> open = new ArrayList<>();
    for (int turn = 0; !lists.isJudged(); turn++) {
      if (turn == 5_000) {
        lists.stop();
      }
      if (open.size() < 4) {
        lists.begin(random).ifPresent(call -> open.add(optimistic(call, store, validatesReads)));
      }
      if (!open.isEmpty() && random.nextBoolean()) {
        open.remove(random.nextInt(open.size())).run();
      }
    }
    return lists;
  }

  private Runnable optimistic(Lists.Call call, Map<String, String> store, boolean validatesReads) {
    Map<String, String> read = new HashMap<>();
    Map<String, String> written = new HashMap<>();
    call.keys().forEach(key -> read.put(key, store.getOrDefault(key, "")));
    call.run(key -> written.getOrDefault(key, read.get(key)), written::put);
    return () -> {
      boolean valid =
          (validatesReads ? read : written)
              .keySet().stream().allMatch(key -> store.getOrDefault(key, "").equals(read.get(key)));
      store.putAll(valid ? written : Map.of());
      WriteOutcome known = valid ? WriteOutcome.COMMITTED : WriteOutcome.REFUSED;
      call.end(seeded.random().nextInt(10) == 0 ? WriteOutcome.UNKNOWN : known);
    };
  }

  @Test
  void aHistoryIsWrittenForElle() throws IOException {
    StringWriter out = new StringWriter();
    List<ListStep> steps = List.of(new ListStep.Append(1, 2), new ListStep.Read(1, List.of(2)));
    try (ElleFile file = new ElleFile(out)) {
      file.record(0, 0, null, steps);
      file.record(1, 0, WriteOutcome.COMMITTED, steps);
      file.record(2, 2, null, List.of());
      file.record(3, 2, WriteOutcome.UNKNOWN, List.of());
      file.record(4, 4, null, List.of());
      file.record(5, 4, WriteOutcome.REFUSED, List.of());
    }
    assertThat(out.toString())
        .isEqualToIgnoringWhitespace(
            """
            [{"index":0,"process":0,"type":"invoke","f":"txn","value":[["append",1,2],["r",1,null]]},
             {"index":1,"process":0,"type":"ok","f":"txn","value":[["append",1,2],["r",1,[2]]]},
             {"index":2,"process":0,"type":"invoke","f":"txn","value":[]},
             {"index":3,"process":0,"type":"info","f":"txn","value":[]},
             {"index":4,"process":1,"type":"invoke","f":"txn","value":[]},
             {"index":5,"process":1,"type":"fail","f":"txn","value":[]}]
            """);
  }

  @Test
  void anAuditFindsTransfersThatAreHalfLostOrDoubled() {
    Bank bank = new Bank();
    Bank.Transfer transfer = bank.begin(seeded.random());
    Bank.Audit early = bank.audit();
    bank.end(transfer, WriteOutcome.COMMITTED);
    Map<String, String> whole = values(transfer, 1);
    Map<String, String> half = values(transfer, 1);
    half.remove(transfer.deltas().keySet().iterator().next());

    assertThat(early.fault(Map.of())).isEmpty();
    assertThat(bank.audit().fault(whole)).isEmpty();
    assertThat(bank.audit().fault(half)).get().asString().contains("half a transfer");
    assertThat(bank.audit().fault(Map.of())).get().asString().contains("has 0 transfers");
    assertThat(bank.audit().fault(values(transfer, 2)))
        .get()
        .asString()
        .contains("has 2 transfers");
  }

  @Test
  void anAuditAllowsAnUnknownTransferButNoRefusedOne() {
    for (WriteOutcome outcome : List.of(WriteOutcome.UNKNOWN, WriteOutcome.REFUSED)) {
      Bank bank = new Bank();
      Bank.Transfer transfer = bank.begin(seeded.random());
      bank.end(transfer, outcome);
      assertThat(bank.audit().fault(Map.of())).isEmpty();
      assertThat(bank.audit().fault(values(transfer, 1)).isEmpty())
          .isEqualTo(outcome == WriteOutcome.UNKNOWN);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "9 21 30 4 5 2 0, ''",
    "9 21 30 0 0 0 1, ''",
    "9 19 30 4 5 2 0, still held",
    "5 21 30 4 5 2 0, still held",
    "7 21 30 4 5 2 0, given twice",
    "9 21 30 2 2 1 0, applied after",
    "9 21 30 4 6 2 0, applied among"
  })
  void holdersMustFollowEachOtherByToken(String line, String words) {
    Tenures tenures = new Tenures(findings::add);
    tenures.add(Tenure.parse(line));
    tenures.add(Tenure.parse(new Tenure(7, 10, 20, 1, 3, 3, 0).toLine()));
    assertThat(findings)
        .hasSize(words.isEmpty() ? 0 : 1)
        .allMatch(one -> one.text().contains(words));
  }

  private static Map<String, String> values(Bank.Transfer transfer, int times) {
    Map<String, String> values = new HashMap<>();
    transfer.deltas().forEach((key, delta) -> values.put(key, Long.toString(times * delta)));
    return values;
  }
}
