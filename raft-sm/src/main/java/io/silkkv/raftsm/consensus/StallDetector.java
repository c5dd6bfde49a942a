package io.silkkv.raftsm.consensus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader abdicate when it cannot serve and another voter could. Its heartbeats are small
 * and need no disk, so nobody else would replace it. There are three kinds of evidence:
 *
 * <ul>
 *   <li>Its log syncs nothing for the limit of the node's pulse, while a majority without it has
 *       synced more.
 *   <li>For any other reason an entry gets no closer to its commit for 0.7 election timeouts, and a
 *       follower shows in a takeover check that it would do better ({@link SuccessorSearch}).
 *   <li>It was elected while far behind in applying its log, and a follower that is not has got
 *       that log. The election itself cannot prevent this, because the longest log must be able to
 *       win.
 * </ul>
 *
 * <p>Busy disks and lossy links pause now and then, so each limit grows to three times the pauses
 * that have lately ended by themselves.
 *
 * <p>Its caller counts the time, in which a pause of the process is no stall. One per group. {@link
 * #tick} is confined to one thread; any thread may call the rest.
 */
public final class StallDetector {
  static final int PAUSE_FACTOR = 3;

  /** A shorter election timeout says nothing about links. */
  private static final long MIN_MILLIS = 700;

  /** A pause is remembered for one to two such periods. */
  private static final long MEMORY_MILLIS = 30_000;

  /** Why a leader abdicates. */
  public enum Cause {
    DISK,
    REPLICATION,
    APPLY
  }

  /** This node's log, and its replication. No method waits for the disk. */
  public interface Log {
    /** The last entry that is durable here. */
    long syncedIndex();

    /** The last entry that this leader has sent to any follower. */
    long sentIndex();

    long committedIndex();

    /** The last entry that a follower has synced for this leader; -1 for any other peer. */
    long matchIndex(String peerId);

    /** Whether a follower answers heartbeats. An outage says nothing about its disk. */
    boolean answers(String peerId);

    /** See {@link io.silkkv.raftsm.group.ApplyLag#wouldServeSooner}. */
    boolean wouldServeSooner(String follower);

    /** Whether a request of a leader has arrived within the last election timeout. */
    boolean hearsLeader();

    /**
     * Lets a follower try what this leader fails at: to bring as many bytes as wait here to a
     * majority without this leader. Those voters must be able to take entries at once, and to elect
     * the follower.
     *
     * @return the time that it needed; empty if it failed, or was not done within the limit
     */
    CompletableFuture<Optional<Duration>> takeoverCheck(String follower, Duration limit);

    /** Begins to step down, and has a follower campaign at once. The term's lease has ended. */
    void abdicate(long term, String successor, Cause cause, Duration stalled);
  }

  private final long group;
  private final Leadership view;
  private final Log log;
  private final ReadGate gate;
  private final Supplier<Duration> diskLimit;
  private final long limitMillis;

  /** Longer than the others need to replace a leader. */
  private final long failoverMillis;

  // Confined to the thread that ticks.
  private final IndexPauses own;
  private final IndexPauses replication;
  private final IndexPauses commits = new IndexPauses(0);
  private final Map<String, IndexPauses> followers = new HashMap<>();
  private @Nullable SuccessorSearch search;
  private long abdicatedTerm = -1;
  private long memoryMillis;

  /** Of the present tick. */
  private long elapsed;

  private long millisTakingOffice;

  // Written by the thread that ticks.
  private volatile boolean diskStalled;
  private volatile long millisWithoutCommit;
  private volatile long millisUntilTrusted;

  /** How much more time without a leader this replica leaves to the others. */
  private final AtomicLong millisUntilCampaign = new AtomicLong();

  /**
   * @param electionTimeout the shortest
   * @param diskLimit the longest silence that the delays of this node explain
   */
  public StallDetector(
      long group,
      Leadership view,
      Log log,
      ReadGate gate,
      Duration electionTimeout,
      Supplier<Duration> diskLimit) {
    this.diskLimit = diskLimit;
    this.group = group;
    this.view = view;
    this.log = log;
    this.gate = gate;
    this.limitMillis = Math.max(MIN_MILLIS, electionTimeout.toMillis() * 7 / 10);
    this.failoverMillis = 3 * Math.max(1_000, electionTimeout.toMillis());
    // A longer pause was a real stall, and must not delay the answer to the next one.
    this.own = new IndexPauses(Math.max(1_000, electionTimeout.toMillis()));
    this.replication = new IndexPauses(4 * limitMillis);
  }

  /** From an abdication because of the disk until the next sync. */
  public boolean isDiskStalled() {
    return diskStalled;
  }

  /**
   * Whether this replica must not campaign. After a failed replication it has the longest log and
   * would often win. So it campaigns only when it is {@linkplain #invited invited}, or when the
   * others have had their time and elected nobody.
   */
  public boolean hasAbdicated() {
    return diskStalled || millisUntilCampaign.get() > 0;
  }

  /** A leader has told this replica to take over. */
  public void invited() {
    millisUntilCampaign.set(0);
  }

  /**
   * False for a while after an abdication, or a fault that takeover checks miss would move the
   * leadership in a circle.
   */
  public boolean maySucceed() {
    return !diskStalled && millisUntilTrusted == 0;
  }

  /** True for two failovers after an abdication because of the replication. */
  public boolean hasJustFailedToReplicate() {
    return millisUntilTrusted > Math.max(0, MEMORY_MILLIS - 2 * failoverMillis);
  }

  /**
   * For how long this leader has had entries and committed none, whatever the cause; zero until
   * that is longer than a failover.
   */
  public Duration stalled() {
    long waited = millisWithoutCommit;
    return waited < failoverMillis ? Duration.ZERO : Duration.ofMillis(waited);
  }

  /** Call it from a thread that never waits for the disk. */
  public void tick(Duration sinceLast) {
    elapsed = sinceLast.toMillis();
    memoryMillis += elapsed;
    if (memoryMillis >= MEMORY_MILLIS) {
      memoryMillis = 0;
      own.age();
      replication.age();
      followers.values().forEach(IndexPauses::age);
    }
    long term = view.term();
    long synced = log.syncedIndex();
    long committed = log.committedIndex();
    boolean leads = view.leader();
    boolean waiting = leads && Math.max(synced, log.sentIndex()) > committed;
    commits.observe(committed, waiting, elapsed);
    millisWithoutCommit = commits.current();
    millisUntilTrusted = Math.max(0, millisUntilTrusted - elapsed);
    millisUntilCampaign.updateAndGet(
        left -> left == 0 ? 0 : log.hearsLeader() ? failoverMillis : Math.max(0, left - elapsed));
    if (diskStalled) {
      diskStalled = synced == own.index();
      own.observe(synced, true, elapsed);
    } else if (leads) {
      judgeDisk(term, synced);
    } else {
      own.observe(synced, false, elapsed);
      followers.values().forEach(IndexPauses::interrupt);
    }
    if (leads && term != abdicatedTerm) {
      boolean onlyOwnSyncIsMissing = synced <= committed && isReplicated(committed + 1);
      replication.observe(progress(committed), waiting && !onlyOwnSyncIsMissing, elapsed);
    } else {
      replication.interrupt();
    }
    judgeReplication(term);
    millisTakingOffice = leads && !view.leaderReady() ? millisTakingOffice + elapsed : 0;
    if (millisTakingOffice > 0 && term != abdicatedTerm) {
      judgeApply(term, synced);
    }
  }

  private void judgeApply(long term, long synced) {
    long last = Math.max(synced, log.sentIndex());
    for (String voter : view.peers()) {
      if (log.answers(voter) && log.matchIndex(voter) >= last && log.wouldServeSooner(voter)) {
        abdicate(term, voter, Cause.APPLY, millisTakingOffice);
        return;
      }
    }
  }

  private void judgeDisk(long term, long synced) {
    own.observe(synced, view.isMajority(voter -> log.matchIndex(voter) > synced), elapsed);
    long usualPause = Math.max(own.recent(), observeFollowers(view.peers()));
    if (isStall(own.current(), Math.min(limitMillis, diskLimit.get().toMillis()), usualPause)) {
      diskStalled = true;
      String successor = bestFirst(followers.keySet()).get(0);
      abdicate(term, successor, Cause.DISK, own.current());
    }
  }

  private void judgeReplication(long term) {
    if (!isStall(replication.current(), limitMillis, replication.recent())) {
      search = null;
      return;
    }
    Predicate<String> available = voter -> !voter.equals(view.self()) && log.answers(voter);
    // This leader's log is longer than theirs, so it could not vote for any of them.
    if (!view.isMajority(available)) {
      return;
    }
    if (search == null) {
      search = new SuccessorSearch(log);
    }
    List<String> candidates = bestFirst(view.peers().stream().filter(available).toList());
    String successor = search.successor(replication.current(), candidates);
    if (successor != null) {
      millisUntilCampaign.set(failoverMillis);
      millisUntilTrusted = MEMORY_MILLIS;
      abdicate(term, successor, Cause.REPLICATION, replication.current());
    }
  }

  private static boolean isStall(long pause, long limit, long usualPause) {
    return pause >= limit && pause / PAUSE_FACTOR >= usualPause;
  }

  private void abdicate(long term, String successor, Cause cause, long stalledMillis) {
    abdicatedTerm = term;
    gate.endLease(term);
    log.abdicate(term, successor, cause, Duration.ofMillis(stalledMillis));
  }

  /** Changes with each commit, and whenever a follower gets closer to the next entry to commit. */
  private long progress(long committed) {
    long sum = committed;
    for (Collection<String> voters : List.of(view.peers(), view.previousPeers())) {
      for (String voter : voters) {
        sum += Math.min(log.matchIndex(voter), committed + 1);
      }
    }
    return sum;
  }

  private boolean isReplicated(long index) {
    return view.isMajority(voter -> voter.equals(view.self()) || log.matchIndex(voter) >= index);
  }

  /** Returns the longest pause that every follower ahead of this log has lately shown, or is in. */
  private long observeFollowers(Collection<String> voters) {
    followers.keySet().retainAll(voters);
    long sent = log.sentIndex();
    long common = Long.MAX_VALUE;
    for (String voter : voters) {
      if (!voter.equals(view.self())) {
        long match = log.matchIndex(voter);
        IndexPauses pauses =
            followers.computeIfAbsent(voter, id -> new IndexPauses(Long.MAX_VALUE));
        pauses.observe(match, match < sent && log.answers(voter), elapsed);
        common =
            match > own.index()
                ? Math.min(common, Math.max(pauses.recent(), pauses.current()))
                : common;
      }
    }
    return common;
  }

  /** The longest logs first. Among equals by group, so that no node gets all the leaderships. */
  private List<String> bestFirst(Collection<String> peers) {
    Map<String, Long> matches = new HashMap<>();
    peers.forEach(peer -> matches.put(peer, log.matchIndex(peer)));
    List<String> ranked = new ArrayList<>(peers);
    Collections.sort(ranked);
    Collections.rotate(ranked, -Math.floorMod(group, ranked.size()));
    ranked.sort(Comparator.comparing((String peer) -> matches.getOrDefault(peer, -1L)).reversed());
    return ranked;
  }
}
