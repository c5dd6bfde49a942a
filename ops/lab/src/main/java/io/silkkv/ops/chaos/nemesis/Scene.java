package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.chaos.cluster.ChaosCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What one strike sees of the world, and the words that it leaves. For one thread. */
public final class Scene {
  private static final int CLAIM_TRIES = 40;
  private static final long CLAIM_MILLIS = 250;

  private final Supervisor supervisor;
  private final Random random;
  private final LongSupplier nanoClock;
  private final long shortestHold;
  private final long longestHold;
  private final StringBuilder text = new StringBuilder();
  private final List<Strike.Completed> completions = new ArrayList<>();

  Scene(Supervisor supervisor, Random random, LongSupplier nanoClock, Strikes.Pace pace) {
    this.supervisor = supervisor;
    this.random = random;
    this.nanoClock = nanoClock;
    this.shortestHold = pace.shortestHold().toNanos();
    this.longestHold = pace.longestHold().toNanos();
  }

  Supervisor supervisor() {
    return supervisor;
  }

  ChaosCluster cluster() {
    return supervisor.cluster();
  }

  List<String> nodes() {
    return cluster().nodes();
  }

  Random random() {
    return random;
  }

  long now() {
    return nanoClock.getAsLong();
  }

  /** Says what happened. */
  void note(String what) {
    text.append(text.isEmpty() ? "" : ", ").append(what);
  }

  String text() {
    return text.toString();
  }

  void completed(Strike.Completed operation) {
    completions.add(operation);
  }

  List<Strike.Completed> completions() {
    return completions;
  }

  /** What can be done to the shards now; empty when nobody answers. */
  Optional<ShardChoices> choices() {
    return supervisor.map().map(map -> new ShardChoices(supervisor.firstMap(map), map, random));
  }

  /** All nodes in random order. */
  List<String> shuffled() {
    List<String> nodes = new ArrayList<>(nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  /** Leaders suffer more often than others: most of what can go wrong goes wrong with them. */
  String victim() {
    return random.nextInt(3) > 0 ? leader() : nodes().get(random.nextInt(nodes().size()));
  }

  /** Who leads some shard; any node when nobody knows. */
  String leader() {
    List<Long> shards = supervisor.shards();
    String any = nodes().get(random.nextInt(nodes().size()));
    return shards.isEmpty()
        ? any
        : supervisor.leader(shards.get(random.nextInt(shards.size()))).orElse(any);
  }

  /** The largest number of nodes without which the others still are a majority. */
  int minority() {
    return (nodes().size() - 1) / 2;
  }

  /** Waits for a time drawn between two, in milliseconds, within the limits of the run. */
  void hold(int fromMillis, int toMillis) throws InterruptedException {
    sleep(draw(fromMillis, toMillis));
  }

  private long draw(int fromMillis, int toMillis) {
    long nanos =
        TimeUnit.MILLISECONDS.toNanos(fromMillis + random.nextInt(toMillis - fromMillis + 1));
    return Math.min(Math.max(nanos, shortestHold), longestHold);
  }

  /** Waits; an interrupt ends it. */
  static void sleep(long nanos) throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean _ = new CountDownLatch(1).await(nanos, TimeUnit.NANOSECONDS);
  }

  /** The end of a time drawn like that of {@link #hold}. */
  long until(int fromMillis, int toMillis) {
    return now() + draw(fromMillis, toMillis);
  }

  /** What a nemesis does to nodes that it has for itself. */
  @FunctionalInterface
  interface Harm {
    void run() throws IOException, InterruptedException;
  }

  /** Runs something while no other nemesis touches these nodes; skipped when they stay taken. */
  void with(List<String> nodes, Harm harm) throws IOException, InterruptedException {
    for (int i = 0; !supervisor.claim(nodes); i++) {
      if (i == CLAIM_TRIES) {
        note("passed over: another fault has " + nodes);
        return;
      }
      sleep(TimeUnit.MILLISECONDS.toNanos(CLAIM_MILLIS));
    }
    try {
      harm.run();
    } finally {
      supervisor.release(nodes);
    }
  }

  /** Starts nodes and waits for all of them. */
  void revive(List<String> nodes) throws IOException, InterruptedException {
    for (String node : nodes) {
      if (!cluster().isAlive(node)) {
        supervisor.begin(node);
      }
    }
    for (String node : nodes) {
      supervisor.awaitReady(node);
    }
  }
}
