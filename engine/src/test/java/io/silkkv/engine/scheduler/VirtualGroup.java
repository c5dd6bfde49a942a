package io.silkkv.engine.scheduler;

import io.silkkv.engine.Turns;
import io.silkkv.engine.Turns.Standing;
import io.silkkv.engine.api.Strain;
import io.silkkv.engine.api.Turn;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three {@link VirtualTree}s with the same writes, which take turns by the real rule. All decide at
 * once, so each goes by what the others said before. Only the leader is read.
 */
final class VirtualGroup {
  private static final long ROUND = 500_000_000;
  private static final int LEADER = 0;

  final List<VirtualTree> replicas =
      Stream.generate(() -> new VirtualTree(ROUND / 2)).limit(3).toList();
  int turns;
  int longestClash;

  private final long[] since = new long[3];
  private int clash;
  private boolean cutOff;
  private double reads;
  private double writes;

  long now() {
    return replicas.get(0).now();
  }

  void load(double readRate, double writeRate) {
    reads = readRate;
    writes = writeRate;
  }

  /** Whether a replica does not answer the others. */
  void cutOff(boolean now) {
    cutOff = now;
  }

  void runUntil(long end) {
    while (now() < end) {
      takeTurns();
      long next = now() + ROUND;
      for (int i = 0; i < 3; i++) {
        replicas.get(i).load(i == LEADER ? reads : 0, writes);
        replicas.get(i).runUntil(next);
      }
    }
  }

  private void takeTurns() {
    List<Standing> all = IntStream.range(0, 3).mapToObj(this::standing).toList();
    for (int i = 0; i < 3; i++) {
      Turn next = cutOff ? Turn.PLAIN : Turns.next(all.get(i), others(all, i));
      if (next != replicas.get(i).turn) {
        replicas.get(i).turn = next;
        since[i] = now();
        turns += next == Turn.COMPACT ? 1 : 0;
      }
    }
    clash = replicas.stream().filter(tree -> tree.turn == Turn.COMPACT).count() > 1 ? clash + 1 : 0;
    longestClash = Math.max(longestClash, clash);
  }

  private static List<Standing> others(List<Standing> all, int own) {
    return List.of(all.get((own + 1) % 3), all.get((own + 2) % 3));
  }

  private Standing standing(int i) {
    Strain strain = replicas.get(i).allotment().strain();
    return new Standing(
        "n" + i,
        replicas.get(i).turn,
        (now() - since[i]) / 1_000_000,
        i == LEADER ? 1 : 0,
        strain.fill(),
        strain.dueBytes(),
        strain.harmSeconds());
  }
}
