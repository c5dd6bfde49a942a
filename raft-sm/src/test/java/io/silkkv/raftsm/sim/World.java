package io.silkkv.raftsm.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time, chance and the network of a simulation. All of it runs on the calling thread, so
 * one seed gives one trace.
 *
 * <p>Code that blocks {@linkplain #runUntil runs the world} inside its call. An outer wait then
 * ends only after the inner ones, like a thread that gets no CPU.
 */
public final class World {
  private final RandomGenerator random;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Map<String, Link> links = new HashMap<>();
  private final Map<String, ModelConsensus> raftPorts = new HashMap<>();
  private final Map<String, Long> pulsesRefusedUntil = new HashMap<>();
  private final List<String> findings = new ArrayList<>();
  private final Consumer<String> reader;
  private long now;
  private long scheduled;
  private long trace;

  /** Whose task runs; null for the world's own. */
  @Nullable Host running;

  private record Event(long at, long number, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  /** One direction between two machines. It keeps the order of what it does not drop. */
  private static final class Link {
    long lastArrival;
    long minNanos;
    boolean cut;
    int maxBytes = Integer.MAX_VALUE;
  }

  /**
   * @param reader gets the lines of the trace
   */
  public World(long seed, Consumer<String> reader) {
    this.random = new SplittableRandom(seed);
    this.reader = reader;
  }

  public RandomGenerator random() {
    return random;
  }

  public <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  public Duration between(int minMillis, int maxMillis) {
    return Duration.ofMillis(random.nextInt(minMillis, maxMillis + 1));
  }

  /** True nanoseconds since the beginning. */
  public long now() {
    return now;
  }

  public Duration since(long then) {
    return Duration.ofNanos(now - then);
  }

  public void after(Duration delay, Runnable task) {
    at(now + delay.toNanos(), task);
  }

  void at(long time, Runnable task) {
    events.add(new Event(Math.max(now, time), scheduled++, task));
  }

  /** Runs a task after each pause, for ever. */
  public void every(Supplier<Duration> pause, Runnable task) {
    after(
        pause.get(),
        () -> {
          task.run();
          every(pause, task);
        });
  }

  /** Runs events until a condition holds. */
  public void runUntil(BooleanSupplier done) {
    Host waiting = running;
    running = null;
    while (!done.getAsBoolean()) {
      Event next = events.remove();
      now = next.at();
      next.task().run();
    }
    running = waiting;
  }

  /**
   * Runs events until a condition holds, something is found or the time is over; true if it holds.
   */
  public boolean runUntil(BooleanSupplier done, Duration limit) {
    long end = now + limit.toNanos();
    at(end, () -> {});
    runUntil(() -> !findings.isEmpty() || now >= end || done.getAsBoolean());
    return done.getAsBoolean();
  }

  public void run(Duration time) {
    boolean _ = runUntil(() -> false, time);
  }

  /** Delivers a message after a latency; false when the link drops it. */
  public boolean send(Host from, Host to, Runnable delivery) {
    Link link = link(from.name(), to.name());
    if (link.cut || !from.isAlive()) {
      return false;
    }
    long latency = random.nextLong(random.nextInt(100) == 0 ? 50_000_000 : 1_000_000);
    link.lastArrival = Math.max(link.lastArrival, now + link.minNanos + latency);
    at(link.lastArrival, () -> to.run(delivery));
    return true;
  }

  private Link link(String from, String to) {
    return links.computeIfAbsent(from + ">" + to, name -> new Link());
  }

  /** Adds a round trip time to the messages between two machines. */
  public void separate(String one, String other, Duration roundTrip) {
    link(one, other).minNanos = roundTrip.toNanos() / 2;
    link(other, one).minNanos = roundTrip.toNanos() / 2;
  }

  /** Drops what one machine sends to another from now on. */
  public void cut(String from, String to) {
    link(from, to).cut = true;
  }

  /** Drops only the Raft requests that one machine sends to another. */
  public void cutRaft(String from, String to) {
    link(from, to + ":raft").cut = true;
  }

  /** Drops only what one machine sends to another in calls to a client port. */
  public void cutClientPort(String from, String to) {
    link(from, to + ":client").cut = true;
  }

  boolean isClientPortCut(Host from, Host to) {
    return link(from.name(), to.name() + ":client").cut;
  }

  /** Drops the larger messages that one machine sends to another, as a wrong MTU does. */
  public void passOnly(int maxBytes, String from, String to) {
    link(from, to).maxBytes = maxBytes;
  }

  boolean passes(long bytes, String from, String to) {
    return bytes <= link(from, to).maxBytes;
  }

  /** A machine resets and refuses the streams of pulses, so that all take it for dead. */
  public void refusePulses(String machine, Duration time) {
    pulsesRefusedUntil.put(machine, now + time.toNanos());
  }

  boolean refusesPulses(Host host) {
    return now < pulsesRefusedUntil.getOrDefault(host.name(), 0L);
  }

  boolean isCut(Host from, Host to) {
    return link(from.name(), to.name()).cut;
  }

  boolean isRaftCut(Host from, Host to) {
    return link(from.name(), to.name() + ":raft").cut;
  }

  public void mendLinks() {
    for (Link link : links.values()) {
      link.cut = false;
      link.maxBytes = Integer.MAX_VALUE;
    }
  }

  public boolean hasCuts() {
    return links.values().stream().anyMatch(link -> link.cut || link.maxBytes < Integer.MAX_VALUE);
  }

  /** By the name of the machine. */
  Map<String, ModelConsensus> raftPorts() {
    return raftPorts;
  }

  /** Whether the task that runs belongs to a process that has not died. */
  public boolean runsLiveHost() {
    return running != null && running.isAlive();
  }

  /** Adds a line to the trace. */
  public void note(String line) {
    trace = (trace * 31 + line.hashCode()) * 31 + now;
    show(line);
  }

  /** Tells the reader something that is no part of the trace. */
  public void show(String line) {
    reader.accept(now / 1_000_000 + (running == null ? " " : " " + running.name() + " ") + line);
  }

  /** A hash of all lines with their times, and of the number of events. */
  public long trace() {
    return trace * 31 + scheduled;
  }

  /** A promise is broken. */
  public void found(String what) {
    note("FOUND " + what);
    findings.add(what + " (after " + now / 1_000_000 + " ms)");
  }

  public List<String> findings() {
    return List.copyOf(findings);
  }
}
