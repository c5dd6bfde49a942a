package io.silkkv.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StepCodecTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final TransactionAttempt ATTEMPT = new TransactionAttempt(-1, 300, 2);
  private static final String ATTEMPT_HEX = "ffffffffffffffff" + "ac02" + "0000000000000002";
  private static final Slice A = Slice.utf8("a");
  private static final Slice B = Slice.utf8("b");
  private static final Slice Z = Slice.utf8("z");

  @Test
  void theFormatsOfStepsDoNotChange() {
    assertFormat(
        new Prepare(
            ATTEMPT,
            List.of(new PartSpan(A, B), new PartSpan(Z, Z)),
            1,
            5,
            List.of(Z),
            Prepare.Mode.CAPPED),
        "01" + ATTEMPT_HEX + "02" + "01610162" + "017a00" + "01" + "0000000000000005" + "01017a");
    String vote = ATTEMPT_HEX + "01" + "016100" + "00" + "0000000000000001" + "00";
    List<PartSpan> spans = List.of(new PartSpan(A, A));
    assertFormat(new Prepare(ATTEMPT, spans, 0, 1, List.of(), Prepare.Mode.BUDGETED), "07" + vote);
    assertFormat(new Prepare(ATTEMPT, spans, 0, 1, List.of(), Prepare.Mode.DECIDING), "08" + vote);
    assertFormat(new Inquire(ATTEMPT, 63, A), "02" + ATTEMPT_HEX + "3f" + "0161");
    assertFormat(
        new Commit(ATTEMPT, A, List.of(-2L)), "03" + ATTEMPT_HEX + "0161" + "01fffffffffffffffe");
    assertFormat(new Abort(ATTEMPT, A, null), "04" + ATTEMPT_HEX + "0161");
    assertFormat(
        new Abort(ATTEMPT, A, new CommandResult.ConditionFailed(3, 9)),
        "05" + ATTEMPT_HEX + "0161" + "020309");
    assertFormat(new Forget(List.of(ATTEMPT), A), "06" + "01" + ATTEMPT_HEX + "0161");
  }

  @Test
  void theFormatsOfLevelNineDoNotChange() {
    PartSpan range = PartSpan.before(B, KeyInterval.BEHIND_ALL_KEYS);
    List<PartSpan> spans = List.of(new PartSpan(A, A), new PartSpan(A, A), range);
    assertFormat(
        new Prepare(ATTEMPT, spans, 2, 0, List.of(), Prepare.Mode.BUDGETED)
            .rooted()
            .placed(List.of()),
        "0907"
            + ATTEMPT_HEX
            + "02"
            + "00016100"
            + "01016200"
            + "02"
            + "0000000000000000"
            + "00"
            + "03"
            + "0100");
    assertFormat(new Inquire(ATTEMPT, 300, A), "0a" + ATTEMPT_HEX + "ac02" + "0161");
    assertFormat(new Commit(ATTEMPT, A, List.of(), true), "0b" + ATTEMPT_HEX + "0161" + "00");
    Versions versions = Versions.of(new TreeMap<>(Map.of(0, 7L, 1, 8L, 4, 9L)));
    String runs = "06" + "000207" + "020109";
    assertFormat(
        new Settle(List.of(new Settle.Call(ATTEMPT, A, versions))),
        "0c01" + ATTEMPT_HEX + "0161" + runs);
    Map.<CommandResult, String>of(
            new CommandResult.Written(9, List.of(), versions), "0c0900" + runs,
            new CommandResult.Unsettled(ATTEMPT, List.of()), "0d" + ATTEMPT_HEX + "00",
            new CommandResult.Ended(0, versions, A), "0e0003" + runs + "0161")
        .forEach(StepCodecTest::assertFormat);
  }

  @Test
  void whatLevelEightCannotApplyIsInAnEntryThatItRefuses() {
    Command delete = Command.of(new WriteBatch().deleteRange(A, B));
    Command touch = Command.updating(null, List.of(), List.of(new Update.Touch(A, 1)));
    var part =
        new Prepare(ATTEMPT, List.of(new PartSpan(A, Z)), 0, 0, List.of(), Prepare.Mode.BUDGETED);

    for (Command command :
        List.of(
            delete.as(part),
            touch.reportingTouches(),
            touch.as(part.placed(List.of(3))),
            delete.when(List.of(new Condition.NoneNewer(A, KeyInterval.BEHIND_ALL_KEYS, 300))))) {
      assertThat(Entries.encode(1, 0, List.of(command, touch))[0]).isEqualTo((byte) 10);
      assertThat(EntryCodec.encodedBytes(command))
          .isEqualTo(EntryCodec.encode(command).length)
          .isLessThan(100);
    }
    assertThat(Entries.encode(1, 0, List.of(delete.reportingTouches(), touch.as(part)))[0])
        .isEqualTo((byte) 8);
  }

  private static void assertFormat(CommandResult result, String hex) {
    assertThat(HEX.formatHex(ResultCodec.encode(result))).isEqualTo(hex);
    assertThat(ResultCodec.decode(HEX.parseHex(hex))).isEqualTo(result);
  }

  private static void assertFormat(TransactionStep step, String hex) {
    assertThat(HEX.formatHex(StepCodec.encode(step))).isEqualTo(hex);
    byte[] bytes = HEX.parseHex(hex);
    assertThat(StepCodec.decode(bytes)).isEqualTo(step);
    assertThat(StepCodec.finishes(bytes[0]))
        .isEqualTo(Command.of(new WriteBatch()).as(step).finishes());
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> StepCodec.decode(cut)).isInstanceOf(EntryFormatException.class);
    }
  }

  @Test
  void anEntryWithAStepHasVersionEightWhateverFollowsIt() {
    Command step = Command.of(new WriteBatch().delete(A)).as(new Abort(ATTEMPT, A, null));
    byte[] entry = Entries.encode(1, 0, List.of(step, Command.watching(5)));

    assertThat(HEX.formatHex(entry, 0, entry.length - 4))
        .isEqualTo(
            "08"
                + "0100"
                + "02" // version, time, bound, commands
                + "07"
                + "28"
                + "00"
                + "01020161"
                + "0000"
                + "04"
                + ATTEMPT_HEX
                + "0161" // the step
                + "07"
                + "08"
                + "0000"
                + "0500");
    Command read = Entries.decode(entry).commands().get(0);
    assertThat(read.step()).isEqualTo(step.step());
    assertThat(EntryCodec.encodedBytes(read)).isEqualTo(EntryCodec.encode(step).length);
  }

  @Test
  void aStepThatNoReplicaCouldApplyIsNotRead() {
    for (String hex :
        List.of(
            "09",
            "02" + ATTEMPT_HEX + "40" + "0161",
            "05" + ATTEMPT_HEX + "0161" + "0100",
            "01" + ATTEMPT_HEX + "0101620161" + "00" + "0000000000000000" + "00")) {
      assertThatThrownBy(() -> StepCodec.decode(HEX.parseHex(hex)), hex)
          .isInstanceOf(EntryFormatException.class);
    }
  }

  @Test
  void theFormatsOfResultsDoNotChange() {
    Map.<CommandResult, String>of(
            new CommandResult.Prepared(Map.of(2, 1L, 0, 3L)),
                "0502" + "000000000000000003" + "020000000000000001",
            new CommandResult.Refused(300), "06ac02",
            new CommandResult.Repeated(new CommandResult.Applied(4)), "070104",
            new CommandResult.Ended(2), "0802",
            new CommandResult.Locked(), "09",
            new CommandResult.Moved(), "0a",
            new CommandResult.SessionExpired(), "0b",
            new CommandResult.Rejected(1, CommandResult.Fault.OVERFLOW), "040102")
        .forEach(StepCodecTest::assertFormat);
  }
}
