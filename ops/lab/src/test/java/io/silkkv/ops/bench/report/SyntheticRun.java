package io.silkkv.ops.bench.report;

import java.util.ArrayList;
import java.util.List;

/** Reports that nobody measured. */
final class SyntheticRun {
  static final MachineFacts MACHINE =
      new MachineFacts(2, 24L << 30, "Imaginary CPU 3000", "Linux 6.1.0", "OpenJDK 25", 0);

  private SyntheticRun() {}

  /** One round of each system on a limited device. */
  static RunReport engines() {
    return MedianRounds.report(
        "silkkv bench run engine",
        "2026-11-30T14:22:00Z",
        new MachineFacts(2, 1, "", "Linux", "Java", 200),
        List.of(MedianRoundsTest.measurement("rocksdb", "open", 1, 2_000, 0, List.of())));
  }

  /** Three rounds, of which the last went wrong for etcd. */
  static RunReport cluster() {
    List<Measurement> rounds = new ArrayList<>();
    for (int round = 1; round <= 3; round++) {
      rounds.add(
          MedianRoundsTest.measurement("silkkv", "open", round, 1_000L * round, 0, List.of()));
      rounds.add(
          MedianRoundsTest.measurement(
              "etcd", "open", round, 5_000, 0, round == 3 ? List.of("late") : List.of()));
    }
    return MedianRounds.report("silkkv bench run cloud", "2026-11-30T15:10:00Z", MACHINE, rounds);
  }
}
