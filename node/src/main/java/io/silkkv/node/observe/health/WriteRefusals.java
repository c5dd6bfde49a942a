package io.silkkv.node.observe.health;

import io.silkkv.v1.DelayReport;
import io.silkkv.v1.RefusalReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tells whether this node refuses a group's writes for a reason of its own. All replicas apply the
 * same writes, and each knows whether it would refuse more. So load shows in all of them, and a
 * fault in one. Another replica is <em>better</em> if it has lately refused for less than a quarter
 * of the time. This node is to blame
 *
 * <ul>
 *   <li>if it has refused all writes for ten seconds, and one replica is better;
 *   <li>if it leads with a full disk, and one replica is better;
 *   <li>if it leads, has refused some writes for three seconds or for half of the last ten, and all
 *       replicas are better. Not if one of them did the same as leader within the last hour: a
 *       leader has the most work, so such refusals follow the leadership.
 * </ul>
 *
 * The blame outlasts the leadership. Pure: time is counted in samples. Not thread-safe.
 */
final class WriteRefusals {
  private static final int WINDOW = samples(Duration.ofSeconds(10));
  private static final int MEMORY = samples(Duration.ofHours(1));

  /** Refusals last if so many of the newest samples have them: each compaction brings a break. */
  private static final int LASTING = samples(Duration.ofSeconds(3));

  private static final int NEWEST = samples(Duration.ofSeconds(4));

  /** Which writes of a group a node refuses, or would as its leader. The worst comes last. */
  enum Refused {
    NONE,
    SOME,
    /** The disk is full. */
    THOSE_THAT_NEED_SPACE,
    ALL
  }

  /** One sample of a group on this node. */
  record State(boolean leads, Refused refused) {}

  private static final class History {
    // One bit for each sample, the newest lowest.
    long refusing;
    long stalled;

    State state = new State(false, Refused.NONE);

    /** For how many more samples it is known to have refused as leader. */
    int remembered;

    boolean blamed;

    void add(State next) {
      state = next;
      refusing = (refusing << 1) | (next.refused != Refused.NONE ? 1 : 0);
      stalled = (stalled << 1) | (next.refused == Refused.ALL ? 1 : 0);
      remembered = next.leads && lasts() && !isFull() ? MEMORY : Math.max(0, remembered - 1);
    }

    boolean lasts() {
      return count(refusing, NEWEST) >= LASTING || 2 * count(refusing, WINDOW) >= WINDOW;
    }

    boolean isFull() {
      return state.refused == Refused.THOSE_THAT_NEED_SPACE;
    }

    boolean hasStalledFor(int samples) {
      return count(stalled, samples) == samples;
    }

    int recentMillis() {
      return count(refusing, WINDOW) * (int) SlowNodeDetector.PERIOD.toMillis();
    }

    boolean isOwnFault(List<RefusalReport> others) {
      Predicate<RefusalReport> better =
          other -> (long) SlowNodeDetector.TIMES * other.getRecentMillis() < recentMillis();
      if (!lasts() || others.stream().noneMatch(better)) {
        return false;
      }
      boolean onlyHere =
          others.stream().allMatch(better) && others.stream().noneMatch(RefusalReport::getAsLeader);
      return blamed || hasStalledFor(WINDOW) || (state.leads && (isFull() || onlyHere));
    }

    String describe(long group) {
      return isFull()
          ? "its disk is full, unlike that of another replica of group " + group
          : "its flushes or compactions are behind in group "
              + group
              + ", unlike those of another replica";
    }
  }

  private final Map<Long, History> groups = new TreeMap<>();

  private static int samples(Duration time) {
    return (int) time.dividedBy(SlowNodeDetector.PERIOD);
  }

  private static int count(long bits, int newest) {
    return Long.bitCount(bits & ((1L << newest) - 1));
  }

  /**
   * Takes the next sample.
   *
   * @param states by group number
   * @param neighbours their fresh reports
   */
  void add(Map<Long, State> states, List<DelayReport> neighbours) {
    groups.keySet().retainAll(states.keySet());
    states.forEach((group, state) -> {
      History history = groups.computeIfAbsent(group, any -> new History());
      history.add(state);
      history.blamed =
          history.isOwnFault(
              neighbours.stream()
                  .filter(report -> report.containsRefusals(group))
                  .map(report -> report.getRefusalsOrThrow(group))
                  .toList());
    });
  }

  /** Whether it refuses anything now, whoever is to blame. */
  boolean any() {
    return groups.values().stream().anyMatch(history -> history.state.refused != Refused.NONE);
  }

  /** Whether it has refused writes for some seconds. */
  boolean last() {
    return groups.values().stream().anyMatch(History::lasts);
  }

  /** What this node is to blame for; empty if for nothing. */
  String fault() {
    return describe(history -> history.blamed);
  }

  /** Like {@link #fault}, but only if it takes no write of that group at all. */
  String stall() {
    return describe(history -> history.blamed && history.hasStalledFor(LASTING));
  }

  private String describe(Predicate<History> which) {
    return groups.entrySet().stream()
        .filter(group -> which.test(group.getValue()))
        .findFirst()
        .map(group -> group.getValue().describe(group.getKey()))
        .orElse("");
  }

  void addTo(DelayReport.Builder report) {
    groups.forEach((group, history) ->
        report.putRefusals(
            group,
            RefusalReport.newBuilder()
                .setRecentMillis(history.recentMillis())
                .setAsLeader(history.remembered > 0)
                .build()));
  }
}
