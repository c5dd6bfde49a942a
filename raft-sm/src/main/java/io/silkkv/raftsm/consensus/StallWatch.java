package io.silkkv.raftsm.consensus;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a leader abdicate when its disk stalls. A leader commits only what it has synced itself,
 * and its heartbeats need no disk, so nobody else would replace it.
 *
 * <p>The log is <i>stalled</i> if it syncs nothing for 0.7 election timeouts, while a majority
 * without the leader has synced more. Busy disks pause now and then, so the limit grows to three
 * times the pause that all followers, or briefly this log, have lately shown.
 *
 * <p>Time is counted in ticks, so a pause of the process is not blamed on its disk. One per group.
 * Any thread may call {@link #hasAbdicated}; the rest is confined to the thread that ticks.
 */
public final class StallWatch {
  /** The time between two calls of {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(100);

  /** A shorter election timeout says nothing about disks. */
  private static final long LEAST_TICKS = 7;

  private static final int PAUSE_FACTOR = 3;

  /** A pause is remembered for one to two such periods. */
  private static final int MEMORY_TICKS = 300;

  /** This node's log, and its replication. No method waits for the disk. */
  public interface Log {
    /** The last entry that is durable here. */
    long syncedIndex();

    /** The last entry that this leader has sent to any follower. */
    long sentIndex();

    /** The last entry that a follower has synced for this leader; -1 for any other peer. */
    long matchIndex(String peerId);

    /** Whether a follower answers heartbeats. An outage says nothing about its disk. */
    boolean answers(String peerId);

    /** Begins to step down, and has a follower stand at once. The term's lease has ended. */
    void abdicate(long term, String successor, Duration stalled);
  }

  /** The pauses of one replica: ticks in a row in which it was behind and synced nothing. */
  private static final class Pauses {
    private final long longestRemembered;
    private long index;
    private boolean wasBehind;
    private long current;
    private long longest;
    private long longestBefore;

    Pauses(long longestRemembered) {
      this.longestRemembered = longestRemembered;
    }

    void observe(long synced, boolean behind) {
      if (synced != index && current <= longestRemembered) {
        longest = Math.max(longest, current);
      }
      current = synced == index && behind && wasBehind ? current + 1 : 0;
      index = synced;
      wasBehind = behind;
    }

    /** The longest that has lately ended. */
    long recent() {
      return Math.max(longest, longestBefore);
    }

    void age() {
      longestBefore = longest;
      longest = 0;
    }
  }

  private final long group;
  private final Leadership view;
  private final Log log;
  private final ReadGate gate;
  private final long limitTicks;
  private final Pauses own;
  private final Map<String, Pauses> followers = new HashMap<>();
  private long ticks;
  private volatile boolean abdicated;

  /**
   * @param electionTimeout the shortest
   */
  public StallWatch(long group, Leadership view, Log log, ReadGate gate, Duration electionTimeout) {
    this.group = group;
    this.view = view;
    this.log = log;
    this.gate = gate;
    this.limitTicks = Math.max(LEAST_TICKS, electionTimeout.dividedBy(TICK) * 7 / 10);
    // A longer pause was a real stall, and must not delay the answer to the next one.
    this.own = new Pauses(4 * limitTicks);
  }

  /** From an abdication until the next sync. Meanwhile this replica must not stand for election. */
  public boolean hasAbdicated() {
    return abdicated;
  }

  /** Call it from a thread that never waits for the disk. */
  public void tick() {
    if (++ticks % MEMORY_TICKS == 0) {
      own.age();
      followers.values().forEach(Pauses::age);
    }
    long term = view.term();
    long synced = log.syncedIndex();
    if (abdicated) {
      abdicated = synced == own.index;
      own.observe(synced, true);
    } else if (view.leader()) {
      judge(term, synced);
    } else {
      own.observe(synced, false);
      followers.values().forEach(each -> each.observe(each.index, false));
    }
  }

  private void judge(long term, long synced) {
    Collection<String> voters = view.peers();
    Collection<String> previous = view.previousPeers();
    own.observe(
        synced,
        majorityIsAhead(voters, synced)
            && (previous.isEmpty() || majorityIsAhead(previous, synced)));
    long usualPause = Math.max(own.recent(), observeFollowers(voters));
    if (own.current >= limitTicks && own.current / PAUSE_FACTOR >= usualPause) {
      abdicated = true;
      gate.endLease(term);
      log.abdicate(term, successor(), TICK.multipliedBy(own.current));
    }
  }

  private boolean majorityIsAhead(Collection<String> voters, long synced) {
    int ahead = 0;
    for (String voter : voters) {
      ahead += log.matchIndex(voter) > synced ? 1 : 0;
    }
    return ahead > voters.size() / 2;
  }

  /** Returns the longest pause that every follower ahead of this log has lately shown, or is in. */
  private long observeFollowers(Collection<String> voters) {
    followers.keySet().retainAll(voters);
    long sent = log.sentIndex();
    long common = Long.MAX_VALUE;
    for (String voter : voters) {
      if (!voter.equals(view.self())) {
        long match = log.matchIndex(voter);
        Pauses pauses = followers.computeIfAbsent(voter, id -> new Pauses(Long.MAX_VALUE));
        pauses.observe(match, match < sent && log.answers(voter));
        common =
            match > own.index
                ? Math.min(common, Math.max(pauses.recent(), pauses.current))
                : common;
      }
    }
    return common;
  }

  /** A follower with the longest log. By group, so that no node gets all the leaderships. */
  private String successor() {
    long most = followers.values().stream().mapToLong(each -> each.index).max().orElseThrow();
    List<String> best =
        followers.entrySet().stream()
            .filter(each -> each.getValue().index == most)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return best.get(Math.floorMod(group, best.size()));
  }
}
