package io.silkkv.node.observe.health;

import io.silkkv.node.platform.disk.ReadTimes;

/**
 * How much of a node's delays its own load explains, in milliseconds. Such delays would follow the
 * leadership to the next node, so they must not move it. Not thread-safe.
 */
final class OwnLoad {
  /** The first samples of a process, which loads classes and replays its logs, do not count. */
  private static final int STARTING_SAMPLES = 20;

  /** A queue outlasts the work that filled it by up to this many samples. */
  private static final int DRAIN_SAMPLES = 4;

  /** When all nodes get a new quota, the neighbours' reports show it within this many samples. */
  private static final int NEWS_SAMPLES = 4;

  // What waiting for a processor, and in busy event loops and sockets, may add to a delay.
  private static final int RUN_QUEUE_MILLIS = 80;
  private static final int EVENT_LOOP_MILLIS = 200;
  private static final int ALL = Integer.MAX_VALUE;

  /** A sync may wait this often for a processor, each time as long as the timer did. */
  private static final int WAITS_PER_SYNC = 8;

  // Shares of the allowed CPUs. A node that is starved from outside reaches neither.
  private static final double FAIR_SHARE = 0.25;
  private static final double MAX_SHARE = 2.0 / 3;

  /** A round trip may wait for this many turns of an event loop: to start, send, read and end. */
  private static final int TURNS_PER_ROUND_TRIP = 4;

  /** Quicker reads are no sign of a queue in the volume. */
  private static final int QUEUE_MILLIS = 4;

  /** A disk probe may slip through a queue, so a new burst of reads has this long to delay some. */
  private static final int PROBING_SAMPLES = 6;

  /** A burst of reads is new after so many samples without one. */
  private static final int CALM_SAMPLES = 30;

  /** A sync or a disk probe is up to this many requests, each of which waits as a read does. */
  private static final int REQUESTS_PER_SYNC = 4;

  private HealthSample.Load load = HealthSample.Load.LIGHT;
  private long samples;
  private long smallerSamples;
  private int lastPause;
  private int pause;
  private int lastLoopLag;

  /** The lag of the event loops beyond {@link #pause}, which their own work has caused. */
  private int loopLag;

  /** The delay of the latest reads that waited for the node's other requests. */
  private int queueMillis;

  // The last sample that each state reaches.
  private long diskLoadedUntil;
  private long crowdedUntil;
  private long probingUntil;
  private long queuedUntil;
  private long shortOfCpuUntil;
  private long overloadedUntil;

  /**
   * @param smallerThanMost whether a majority of the nodes may use clearly more CPUs, and so would
   *     do better with the same load
   */
  void add(HealthSample sample, boolean smallerThanMost) {
    samples++;
    load = sample.load();
    smallerSamples = smallerThanMost ? smallerSamples + 1 : 0;
    // What a pause has held up may end in the next sample.
    pause = Math.max(lastPause, sample.pause());
    lastPause = sample.pause();
    loopLag =
        isSmallerThanMost() ? 0 : Math.max(0, Math.max(lastLoopLag, sample.loopLag()) - pause);
    lastLoopLag = sample.loopLag();
    if (load.disk()) {
      diskLoadedUntil = samples + DRAIN_SAMPLES;
    }
    addReads(sample.reads());
    if (uses(load.overloaded() ? FAIR_SHARE : MAX_SHARE)) {
      shortOfCpuUntil = samples + DRAIN_SAMPLES;
    }
    if (load.overloaded() && couldBeOverloadedByCalls()) {
      overloadedUntil = samples + DRAIN_SAMPLES;
    }
  }

  /**
   * Each sign of a queue misleads alone. A busy node may have bad files, a disk probe waits for a
   * bad disk too, and reads look saturated where only some files are slow.
   */
  private void addReads(ReadTimes.Statistics reads) {
    int millis = HealthSampler.millis(reads.nanos());
    if (millis < QUEUE_MILLIS) {
      return;
    }
    if (reads.saturated()) {
      if (samples > crowdedUntil) {
        probingUntil = samples + PROBING_SAMPLES;
      }
      crowdedUntil = samples + CALM_SAMPLES;
    }
    boolean loaded = samples <= diskLoadedUntil;
    boolean queued =
        reads.saturated()
            ? loaded || reads.diskProbesWaited() || reads.allWaited() || samples <= probingUntil
            : loaded && reads.diskProbesWaited();
    if (queued) {
      queueMillis = millis;
      queuedUntil = samples + DRAIN_SAMPLES;
    }
  }

  /** Whether the node's reads wait because its own requests use up the volume. */
  boolean holdsUpReads() {
    return samples <= queuedUntil;
  }

  boolean isStarting() {
    return samples <= STARTING_SAMPLES;
  }

  /** Whether the node's CPUs or event loops are busy enough for its calls to cause an overload. */
  boolean couldBeOverloadedByCalls() {
    return uses(FAIR_SHARE) || loopLag >= EVENT_LOOP_MILLIS;
  }

  /** Whether the node is overloaded by its calls, and not by a slow disk, link or machine. */
  boolean isOverloadedByCalls() {
    return samples <= overloadedUntil;
  }

  /** Whether the node's own work leaves its threads waiting for a CPU. */
  boolean isShortOfCpu() {
    return samples <= shortOfCpuUntil;
  }

  int ofTimer() {
    if (isStarting() || isShortOfCpu()) {
      return ALL;
    }
    return isBusy() ? RUN_QUEUE_MILLIS : 0;
  }

  int ofDisk() {
    if (isStarting() || samples <= diskLoadedUntil) {
      return ALL;
    }
    return ofPauses() + (holdsUpReads() ? REQUESTS_PER_SYNC * queueMillis : 0);
  }

  int ofReads() {
    return isStarting() || holdsUpReads() ? ALL : ofPauses();
  }

  private int ofPauses() {
    return isShortOfCpu() ? WAITS_PER_SYNC * pause : pause;
  }

  /**
   * @param distant whether the node is marked for its round trips: it must not seem to recover in
   *     every peak
   */
  int ofRoundTrips(boolean distant) {
    if (isStarting()) {
      return ALL;
    }
    if (distant) {
      return pause;
    }
    if (isShortOfCpu() || isOverloadedByCalls()) {
      return ALL;
    }
    return pause
        + TURNS_PER_ROUND_TRIP * loopLag
        + (isBusy() || load.disk() ? EVENT_LOOP_MILLIS : load.machine() ? RUN_QUEUE_MILLIS : 0);
  }

  private boolean isBusy() {
    return load.process() || uses(FAIR_SHARE);
  }

  private boolean uses(double share) {
    return !isSmallerThanMost() && load.usedCpus() >= share * load.allowedCpus();
  }

  private boolean isSmallerThanMost() {
    return smallerSamples > NEWS_SAMPLES;
  }
}
