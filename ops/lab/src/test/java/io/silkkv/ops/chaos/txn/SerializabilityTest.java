package io.silkkv.ops.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.check.Finding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SerializabilityTest {
  /** Transactions as "CALLED-RETURNED OUTCOME STEP…". x+1 appends 1 to x; x=12 reads [1, 2]. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write cycle          | 0-9 C x+1 y+2; 1-8 C x+3 y+4; 10-11 C x=13 y=42    | (ww)
          circular flow        | 0-9 C x+1 y=2; 1-8 C y+2 x=1                       | (wr)
          read skew            | 0-9 C x+1 y+2; 1-8 C x=1 y=                        | (rw)
          write skew           | 0-9 C x= y+1; 1-8 C y= x+2                         | (rw)
          long fork            | 0-9 C x+1; 1-10 C y+2; 2-7 C x=1 y=; 3-6 C x= y=2  | (rw)
          unrepeatable read    | 0-9 C x+1; 1-8 C x= x=1                            | (rw)
          lost write           | 0-1 C x+1; 2-3 C x+2; 4-5 C x=2                    | returned before
          stale plain read     | 0-1 C x+1; 2-3 C y=; 4-5 C x=                      | returned before
          read of the future   | 0-1 C x=1; 2-3 U x+1                               | returned before
          half of an unknown   | 0-1 U x+1 y+2; 2-3 C x=1; 4-5 C y=                 | (rw)
          lost update          | 0-9 C x+1; 1-8 C x+2; 2-7 C x=1; 3-6 C x=2         | two orders
          aborted read         | 0-1 R x+1; 2-3 C x=1                               | aborted read
          intermediate read    | 0-9 C x+1 x+2; 1-8 C x=1                           | intermediate read
          doubled append       | 0-1 C x+1; 2-3 C x=11                              | twice
          garbage              | 0-1 C y+1; 2-3 C x=1                               | before anybody
          own later append     | 0-1 C x=1 x+1                                      | before anybody
          own append missed    | 0-1 C x+1 x=                                       | its own append
          """)
  void findsAnomalies(String name, String history, String words) {
    assertThat(check(history)).as(name).get().asString().contains(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0-1 C x+1 x=1 x+2; 2-3 C x=12 y+3; 4-5 C y=3",
        "0-9 C x+1; 1-2 C x=; 3-4 C x=1",
        "0-1 U x+1 y+2; 2-3 C x= y=; 4-5 C x=1 y=2",
        "0-1 U x+1; 2-3 C x+2; 4-5 C x=2",
        "0-1 U x+1; 2-3 C x+2; 4-5 C x=21",
        "0-1 R x=7 x+1; 2-3 U x=8; 4-5 C x="
      })
  void acceptsWhatHasASerialOrder(String history) {
    assertThat(check(history)).isEmpty();
  }

  @Test
  void aCycleNamesOnlyItsOwnTransactions() {
    assertThat(
            check("0-1 C y+7; 2-3 C x+1; 4-5 C y=7; 6-7 C x=; 8-9 C x=1").orElseThrow().details())
        .containsExactlyInAnyOrder(
            "called 2, returned 3, COMMITTED: [append 1 to list 0]",
            "  returned before the call of",
            "called 6, returned 7, COMMITTED: [read list 0 as []]",
            "  does not see (rw)",
            "the first");
  }

  private static Optional<Finding> check(String history) {
    return Serializability.check(
        Stream.of(history.split("; ")).map(SerializabilityTest::transaction).toList());
  }

  private static Transaction transaction(String text) {
    String[] words = text.split("[ -]", -1);
    return new Transaction(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        List.of(WriteOutcome.values()).get("CRU".indexOf(words[2])),
        Stream.of(words).skip(3).map(SerializabilityTest::step).toList());
  }

  private static ListStep step(String text) {
    int list = text.charAt(0) - 'x';
    List<Integer> elements = text.chars().skip(2).mapToObj(digit -> digit - '0').toList();
    return text.charAt(1) == '+'
        ? new ListStep.Append(list, elements.get(0))
        : new ListStep.Read(list, elements);
  }
}
