package io.silkkv.raftsm.propose;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What the {@link SendRule} knows of a {@link ProposalLane}: what is queued and in flight, and what
 * earlier entries have shown of the log and its callers. A <em>step</em> is a command that finishes
 * a transaction. Nobody waits for it and returns, so only the other commands count as
 * <em>callers</em>.
 *
 * <p>Each group of fields below answers one clause of the rule. The invariants:
 *
 * <ol>
 *   <li><b>The counts are exact.</b> Each command is {@link #queued} and {@link #dequeued} once,
 *       and each entry is {@link #sent} and {@link #ended} once. So nothing is in flight without an
 *       entry.
 *   <li><b>No estimate can stop the lane.</b> The {@link #window} is at least 1, and {@link
 *       #allowedBytes} holds an entry back only behind another one. With nothing in flight, only
 *       the pause and the wait can delay an entry, and neither delays a full one.
 *   <li><b>Every delay has an end that is known when it begins:</b> a pause lasts one spacing at
 *       most, and a wait twice {@link LaneOptions#returnWaitMicros}. Neither accumulates.
 * </ol>
 *
 * <p>These values are measured, and not set, because the best batch depends on the disk, the
 * network, the CPUs and the callers, and all of those change. A measurement can be absurd, as after
 * a pause of the process. By invariants 2 and 3 that costs some latency, and the next entries
 * correct it. The class has no lock, thread or clock, so that its tests can play any history.
 *
 * <p>Not thread-safe: the lane's lock guards all fields.
 */
final class LaneState {
  /** Callers under way at a time that are a light load. */
  static final int LIGHT_CALLERS = 3;

  /** So many entries in a row must have ended under such a load. */
  static final int LIGHT_ENTRIES = 32;

  /** The weight of the newest latency in the average is one part in this many. */
  private static final int SMOOTHING = 8;

  /** The time that the work in flight may take: a quarter of a client's default attempt. */
  private static final long ALLOWED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Smaller batches would cost too much throughput. */
  private static final int MIN_ENTRY_DIVISOR = 4;

  /**
   * Where threads wait for a CPU, an entry is slow whatever its size. Fewer commands than these
   * would then cut the throughput, and not the time. Of large commands, two full entries suffice.
   * More would delay a modest client behind a flood where commands do take that time.
   */
  private static final int MIN_COMMANDS = 256;

  /** Entries that may follow another one at once after a quiet time, so chance delays nobody. */
  private static final int BURST = 2;

  /** One caller in so many may be missing: nobody waits for stragglers. */
  private static final int STRAGGLERS = 8;

  /** Many callers take longer to return than few. The wait grows between these numbers. */
  private static final int FEW_CALLERS = 8;

  private static final int MANY_CALLERS = 32;

  /** Waits that are skipped after one in vain. The number doubles with each such wait in a row. */
  private static final int MIN_SKIPS = 8;

  private static final int MAX_SKIPS = 512;

  final LaneOptions options;

  // The counts.
  int queuedCallers;
  int queuedSteps;
  long queuedBytes;
  int entriesInFlight;
  int callersInFlight;
  long bytesInFlight;

  // A light load, under which nobody waits for company.

  /** Entries in a row that ended under a light load, up to {@link #LIGHT_ENTRIES}. */
  int lightEntries;

  // The pipeline across a slow network.

  /** Entries that may be in flight although they are not full; up to the options' limit. */
  int window = 1;

  /** The moving average of an entry's time in flight. */
  long latencyNanos;

  // A slow log.

  /** The bytes in flight that the log can handle in time. */
  long allowedBytes;

  /** What an entry takes with next to nothing ahead of it. */
  private long baseNanos;

  // The pause for the volume's IOPS.

  /** Until then, the volume has no request to spare for an entry that is not full. */
  long pauseEndNanos;

  /** When all entries so far will have been paid for, at one per spacing. */
  private long paidNanos;

  // The wait for callers that were just answered.

  /** The queued callers that end the present wait, at the latest at its end; 0 without a wait. */
  int awaitedCallers;

  long waitEndNanos;
  private int skipsLeft;
  private int nextSkips = MIN_SKIPS;

  /**
   * The commands of an entry in flight.
   *
   * @param aheadBytes the bytes in flight when it left, with its own
   */
  record Batch(
      List<QueuedCommand> commands, int callers, long bytes, long aheadBytes, long sentNanos) {}

  LaneState(LaneOptions options, long now) {
    this.options = options;
    // Until the first entry has shown the speed: a new leader may be cold, and meets a backlog.
    this.allowedBytes = options.entryBytes() > 1 ? 2L * options.entryBytes() : Long.MAX_VALUE;
    this.pauseEndNanos = now;
    this.paidNanos = now;
  }

  int queuedCommands() {
    return queuedCallers + queuedSteps;
  }

  boolean isLight() {
    return lightEntries == LIGHT_ENTRIES;
  }

  /** An entry is full from here on. Two fit, so that one is written while the other is applied. */
  long entryBytes() {
    return Math.max(1, Math.min(options.entryBytes(), allowedBytes / 2));
  }

  /** A command joins the queue. A step alone is not worth an entry, and waits for any caller. */
  void queued(int bytes, boolean step, long now) {
    queuedBytes += bytes;
    queuedSteps += step ? 1 : 0;
    queuedCallers += step ? 0 : 1;
    reviewWait(now);
    if (step && queuedCommands() == 1 && awaitedCallers == 0 && mayWait()) {
      await(1, options.returnWaitMicros(), now);
    }
  }

  /** A command leaves the queue, for an entry or for good. */
  void dequeued(int bytes, boolean step) {
    queuedBytes -= bytes;
    queuedSteps -= step ? 1 : 0;
    queuedCallers -= step ? 0 : 1;
    assert queuedCallers >= 0 && queuedSteps >= 0 && queuedBytes >= 0 : "invariant 1";
  }

  /**
   * An entry leaves. A full one may do so during a pause, and then runs up no further debt.
   *
   * @param spacingNanos see {@link EntrySpacing}
   */
  Batch sent(List<QueuedCommand> commands, int callers, long bytes, long spacingNanos, long now) {
    reviewWait(now);
    awaitedCallers = 0;
    entriesInFlight++;
    callersInFlight += callers;
    bytesInFlight += bytes;
    long credit = BURST * spacingNanos;
    long owed = Math.max(0, Math.min(paidNanos - now, credit)) + spacingNanos;
    paidNanos = now + owed;
    if (owed > credit && now - pauseEndNanos >= 0) {
      pauseEndNanos = paidNanos - credit;
      assert pauseEndNanos - now <= spacingNanos : "invariant 3";
    }
    return new Batch(commands, callers, bytes, bytesInFlight, now);
  }

  /**
   * An entry has been applied, or has failed.
   *
   * @param roundTripNanos see {@link ProposalSink#roundTripNanos}
   */
  void ended(Batch entry, long roundTripNanos, long now) {
    boolean light =
        entry.callers() <= LIGHT_CALLERS && callersInFlight + queuedCallers <= 2 * LIGHT_CALLERS;
    lightEntries = light ? Math.min(LIGHT_ENTRIES, lightEntries + 1) : 0;
    entriesInFlight--;
    callersInFlight -= entry.callers();
    bytesInFlight -= entry.bytes();
    assert entriesInFlight > 0
            || (entriesInFlight == 0 && callersInFlight == 0 && bytesInFlight == 0)
        : "invariant 1";
    fitWindow(now - entry.sentNanos(), roundTripNanos);
    fitAllowedBytes(entry, now - entry.sentNanos());
    assert window >= 1 : "invariant 2";
    if (entriesInFlight == 0 && !isLight()) {
      awaitCallersOf(entry, now);
    }
  }

  /** Ends the wait and the pause, because no timer would. */
  void stopWaiting(long now) {
    awaitedCallers = 0;
    pauseEndNanos = now;
  }

  /**
   * Of an entry's latency T, the round trip R is idle time and the rest is work. So T / (T - R)
   * entries can be in flight before one waits for the work of another. On a fast network, and
   * whenever CPUs or disks are the limit, that is one, and batches stay as large as they can be.
   */
  private void fitWindow(long tookNanos, long roundTripNanos) {
    latencyNanos += latencyNanos == 0 ? tookNanos : (tookNanos - latencyNanos) / SMOOTHING;
    long workNanos = Math.max(1, latencyNanos - roundTripNanos);
    window = (int) Math.max(1, Math.min(options.windowEntries(), latencyNanos / workNanos));
  }

  /** If small entries are slow too, fewer bytes would not help, so twice their time is allowed. */
  private void fitAllowedBytes(Batch entry, long tookNanos) {
    long minBytes = options.entryBytes() / MIN_ENTRY_DIVISOR;
    baseNanos = entry.aheadBytes() <= minBytes ? tookNanos : Math.min(baseNanos, tookNanos);
    long allowedNanos = Math.max(ALLOWED_NANOS, 2 * baseNanos);
    long fitting = (long) ((double) entry.aheadBytes() * allowedNanos / Math.max(1, tookNanos));
    long ofMinCommands = MIN_COMMANDS * entry.bytes() / entry.commands().size();
    long floor = Math.max(minBytes, Math.min(2L * options.entryBytes(), ofMinCommands));
    allowedBytes = Math.max(tookNanos > allowedNanos ? floor : allowedBytes, fitting);
  }

  /** Begins a wait for the callers that an entry has answered, unless there is only one in all. */
  private void awaitCallersOf(Batch entry, long now) {
    reviewWait(now);
    awaitedCallers = 0;
    int answered = entry.callers();
    int enough = queuedCallers + answered - answered / STRAGGLERS;
    if (mayWait() && answered > 0 && enough > 1) {
      int weight = Math.max(FEW_CALLERS, Math.min(MANY_CALLERS, answered));
      int micros = Math.max(1, options.returnWaitMicros() * weight / MANY_CALLERS);
      // Callers of transactions may need the vote of another group before they return.
      await(enough, answered < entry.commands().size() ? 2 * micros : micros, now);
    }
  }

  private void await(int callers, int micros, long now) {
    assert micros <= 2L * options.returnWaitMicros() : "invariant 3";
    awaitedCallers = callers;
    waitEndNanos = now + TimeUnit.MICROSECONDS.toNanos(micros);
  }

  /** False if the lane never waits, or skips this wait, which uses up one of the skips. */
  private boolean mayWait() {
    boolean skip = skipsLeft > 0;
    skipsLeft -= skip ? 1 : 0;
    return !skip && options.returnWaitMicros() > 0;
  }

  /** Learns from a wait that is over. In an open loop or after a burst, callers do not return. */
  private void reviewWait(long now) {
    if (awaitedCallers > 0 && queuedCallers >= awaitedCallers) {
      awaitedCallers = 0;
      nextSkips = MIN_SKIPS;
    } else if (awaitedCallers > 0 && now - waitEndNanos >= 0) {
      awaitedCallers = 0;
      skipsLeft = nextSkips;
      nextSkips = Math.min(MAX_SKIPS, 2 * nextSkips);
    }
  }
}
