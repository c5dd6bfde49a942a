package io.silkkv.raftsm.group;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The apply lag of a group's replicas: how long the oldest committed entry has waited to be
 * applied. A new leader serves only when it has applied all of its log, so lag prolongs a failover.
 *
 * <p>Each replica measures its own lag, and reports it in its replies to the leader. The leader
 * keeps its <em>best</em> follower near {@link #TARGET}: it logs as many bytes as that follower
 * applies, times the target over the lag. Followers never delay an acknowledgement for their lag,
 * because a slow one would then lack the log when the group needs it for a majority.
 *
 * <p>The reports also carry the write rates of a replica's engines, see {@link FollowerRates}.
 *
 * <p>Time is counted in ticks, so a pause of the process is no lag. One thread ticks and one
 * applies; any thread may call the rest.
 */
public final class ApplyLag {
  /** The rate that holds no writer back. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  /** The time between two calls of {@link #tick}, and so between two different reports. */
  public static final Duration TICK = Duration.ofMillis(100);

  /** The lag at which a leader logs exactly as fast as its follower applies. */
  private static final Duration TARGET = Duration.ofMillis(500);

  /** From this lag on, a replica is not made the leader, and its leader slows down no further. */
  private static final Duration FAR = TARGET.multipliedBy(2);

  /** For how many ticks a follower must keep up before its leader stops being cautious. */
  private static final int CAUTION_TICKS = 30;

  /**
   * A replica as of its last tick.
   *
   * @param bytesPerSecond the log that it has applied in the last second
   * @param writeRates by shard, those of its engines that are limited
   */
  public record Report(
      long appliedIndex, long lagMillis, long bytesPerSecond, Map<Long, Long> writeRates) {
    /** Stands for a replica that has not reported. */
    private static final Report NONE = new Report(-1, 0, 0, Map.of());

    public boolean isFarBehind() {
      return isFar(lagMillis);
    }

    /** One tick does not count, because Ratis' apply thread can miss a commit for that long. */
    private boolean keepsUp() {
      return lagMillis <= TICK.toMillis();
    }

    /** A cautious leader logs at most a quarter more than this replica applies. */
    private long allowedRate(boolean cautious) {
      long lag = cautious ? Math.max(lagMillis, TARGET.toMillis() * 4 / 5) : lagMillis;
      return keepsUp() && !cautious
          ? UNLIMITED
          : bytesPerSecond * TARGET.toMillis() / Math.min(lag, FAR.toMillis());
    }
  }

  /** A commit index, and the tick that first saw it. */
  private record Commit(long index, long tick) {}

  private final GroupMember member;
  private final AtomicLong appliedBytes = new AtomicLong();

  /** By peer id, since this replica was elected. */
  private final Map<String, Report> followers = new ConcurrentHashMap<>();

  // Confined to the thread that ticks.
  /** Oldest first; at most one for each entry that waits. */
  private final Deque<Commit> unapplied = new ArrayDeque<>();

  /** A ring of {@link #appliedBytes} at each tick of the last second. */
  private final long[] bytesAtTick = new long[(int) Duration.ofSeconds(1).dividedBy(TICK)];

  private long ticks;

  // Written by the thread that ticks.
  private volatile Report own = Report.NONE;

  /**
   * The voters that would replace this leader. Empty if they are no majority, or none has lagged.
   */
  private volatile List<String> successors = List.of();

  /**
   * Positive from when all successors were far behind. Otherwise each moment without lag would let
   * the whole load loose again.
   */
  private volatile int cautionLeft;

  /** By shard, what the followers' engines allow, if that is limited. */
  private volatile Map<Long, Long> shardRates = Map.of();

  public ApplyLag(GroupMember member) {
    this.member = member;
  }

  /** Whether a replica with this lag would need longer to take over than an election does. */
  public static boolean isFar(long lagMillis) {
    return lagMillis >= FAR.toMillis();
  }

  /** This replica has applied an entry of this size. */
  public void applied(int bytes) {
    appliedBytes.addAndGet(bytes);
  }

  /** Never waits. */
  public void tick(long committedIndex, long appliedIndex, Map<Long, Long> writeRates) {
    ticks++;
    if (unapplied.isEmpty() || committedIndex > unapplied.getLast().index) {
      unapplied.add(new Commit(committedIndex, ticks));
    }
    while (!unapplied.isEmpty() && unapplied.getFirst().index <= appliedIndex) {
      unapplied.removeFirst();
    }
    long waited = unapplied.isEmpty() ? 0 : ticks - unapplied.getFirst().tick;
    int slot = (int) (ticks % bytesAtTick.length);
    long bytes = appliedBytes.get();
    own = new Report(appliedIndex, waited * TICK.toMillis(), bytes - bytesAtTick[slot], writeRates);
    bytesAtTick[slot] = bytes;

    watchFollowers();
    shardRates =
        followers.values().stream().allMatch(report -> report.writeRates.isEmpty())
            ? Map.of()
            : FollowerRates.allowed(
                writeRates,
                member.successors().stream().map(peer -> of(peer).writeRates).toList(),
                member.members().voters().size());
  }

  private void watchFollowers() {
    if (cautionLeft == 0 && followers.values().stream().allMatch(report -> report.lagMillis == 0)) {
      successors = List.of();
      return;
    }
    List<String> answering = member.successors();
    successors = 2 * answering.size() > member.members().voters().size() ? answering : List.of();
    Report best =
        successors.stream()
            .map(this::of)
            .min(Comparator.comparingLong(Report::lagMillis))
            .orElse(Report.NONE);
    int left = cautionLeft;
    cautionLeft =
        best.isFarBehind() || (left > 0 && !best.keepsUp()) ? CAUTION_TICKS : Math.max(0, left - 1);
  }

  public Report own() {
    return own;
  }

  /** The last report of a follower of this leader. */
  public Report of(String peerId) {
    return followers.getOrDefault(peerId, Report.NONE);
  }

  public void heard(String peerId, Report report) {
    followers.put(peerId, report);
  }

  /** The group has a new leader, which may be this replica. */
  public void leaderChanged() {
    followers.clear();
  }

  /**
   * The bytes per second that this leader may log, or {@link #UNLIMITED}. While its followers could
   * not replace it, there is no failover to keep short, and so no limit.
   */
  public long allowedRate() {
    List<String> now = successors;
    long best = now.isEmpty() ? UNLIMITED : 0;
    for (int i = 0; i < now.size(); i++) {
      best = Math.max(best, of(now.get(i)).allowedRate(cautionLeft > 0));
    }
    return best;
  }

  /** The bytes per second that the followers' engines allow a shard, or {@link #UNLIMITED}. */
  public long allowedRate(long shardId) {
    Map<Long, Long> now = shardRates;
    return now.isEmpty() ? UNLIMITED : now.getOrDefault(shardId, UNLIMITED);
  }

  /** Whether this leader is far behind, while a follower is not, and has applied more. */
  public boolean wouldServeSooner(String follower) {
    Report mine = own;
    Report theirs = of(follower);
    return mine.isFarBehind() && !theirs.isFarBehind() && theirs.appliedIndex > mine.appliedIndex;
  }
}
