package io.silkkv.raftsm.pulse;

import io.silkkv.raftsm.pulse.PulseLinks.Beat;
import io.silkkv.raftsm.pulse.PulseLinks.Echo;
import io.silkkv.raftsm.pulse.PulseLinks.Link;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's one signal of life to and from each peer, for all groups. A beat asks a peer twice a
 * second, and its echo brings the peer's {@linkplain #publish report}. A leader that serves calls
 * is asked after each tick in which nothing has come from it.
 *
 * <p>Invariant: a suspicion changes only timing. Terms, votes and logs decide who leads.
 *
 * <p>It has a thread that never waits. Thread-safe, and no method waits.
 */
public final class Pulse {
  /** Between two beats to a peer for which nothing waits. */
  public static final Duration PERIOD = Duration.ofMillis(500);

  /** A report shares its connection with votes and heartbeats. */
  public static final int MAX_REPORT_BYTES = 256 << 10;

  static final long PERIOD_NANOS = PERIOD.toNanos();
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** For so long after its last call, a leader is watched closely. */
  static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Is called on the pulse's thread, and must not wait. */
  public interface Listener {
    default void changed(String peerId, Liveness liveness) {}

    /**
     * @param report null if it has not changed since the last one
     */
    default void echoed(String peerId, long roundTripNanos, byte @Nullable [] report) {}

    /** A peer's wall clock has shown a time, at some moment since one of this node's clock. */
    default void clockRead(String peerId, long wallMillis, long askedAtNanos) {}

    /** A peer has told other vacancies than before. */
    default void vacanciesChanged() {}

    /**
     * Comes each tick while this node is {@linkplain #worked busy}, and else once in a period.
     *
     * @param elapsed since the last call, without the pauses of this process
     */
    default void passed(Duration elapsed) {}
  }

  private final String self;
  private final PulseLinks links;
  private final Supplier<Set<String>> members;
  private final ScheduledExecutorService thread;
  private final LongSupplier nanoTime;
  private final SilenceLimit.Bounds bounds;
  private final Map<String, PeerPulse> peers = new ConcurrentHashMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final Runnable pass = new PeriodicTask("the pulse", this::pass);
  private final PeerPulse.Owner owner = new Links();

  private volatile Set<String> included = Set.of();
  private volatile List<Vacancy> vacancies = List.of();
  private volatile LongSupplier wallMillis = () -> 0;

  /** An empty report at first, which replaces that of an earlier process. */
  private volatile Echo latest = new Echo(false, 0, 1, new byte[0]);

  private volatile boolean running;
  private volatile boolean worked;
  private volatile boolean busy;
  private volatile long ownLimit;

  // Below: confined to the thread.
  private final SilenceLimit ownDelays;

  /** The last one of each peer. */
  private final Map<String, byte[]> reports = new HashMap<>();

  /** The peers whose report some listener has not got. */
  private final Set<String> untold = new HashSet<>();

  /** The peers in an order that a simulation can repeat. */
  private List<PeerPulse> ordered = List.of();

  private @Nullable Future<?> next;
  private long dueAt;
  private long passedAt;
  private long surveyAt;
  private long busyUntil;
  private long unreported;

  /**
   * @param members the peers with which this node shares a group; must not wait
   * @param electionTimeout the shortest
   */
  public Pulse(
      String self,
      PulseLinks links,
      Supplier<Set<String>> members,
      Duration electionTimeout,
      ScheduledExecutorService thread,
      LongSupplier nanoTime) {
    this.self = self;
    this.links = links;
    this.members = members;
    this.thread = thread;
    this.nanoTime = nanoTime;
    this.bounds = SilenceLimit.Bounds.of(electionTimeout);
    this.ownDelays = new SilenceLimit(bounds, nanoTime.getAsLong());
    this.ownLimit = bounds.outage();
  }

  /** Begins to ask. It answers from the start. */
  public void start() {
    thread.execute(() -> {
      long now = nanoTime.getAsLong();
      ownDelays.restart(now);
      dueAt = now;
      passedAt = now;
      surveyAt = now;
      busyUntil = now;
      running = true;
      pass.run();
    });
  }

  /** Ends the beats, and suspects nobody from now on. Its owner ends the thread. */
  public void stop() {
    running = false;
  }

  /** The listener also gets the reports that have come before, with the next echoes. */
  public void listen(Listener listener) {
    listeners.add(listener);
    thread.execute(() -> untold.addAll(reports.keySet()));
  }

  /** From now on echoes bring this wall clock. */
  public void tellTime(LongSupplier millis) {
    wallMillis = millis;
  }

  /** The peers to ask beside the members of this node's groups. Their addresses must be known. */
  public void include(Set<String> peerIds) {
    included = Set.copyOf(peerIds);
  }

  /** What echoes bring from now on, once to each peer. The array must not change afterwards. */
  public synchronized void publish(byte[] report) {
    if (report.length > MAX_REPORT_BYTES) {
      throw new IllegalArgumentException("a report of " + report.length + " bytes is too large");
    }
    latest = new Echo(false, 0, latest.reportVersion() + 1, report);
  }

  public Liveness liveness(String peerId) {
    PeerPulse peer = peers.get(peerId);
    return peer == null || !running ? Liveness.UNKNOWN : peer.liveness;
  }

  /** Whether a peer runs a release without a pulse, and so sends no reports. */
  public boolean isMute(String peerId) {
    PeerPulse peer = peers.get(peerId);
    return peer != null && peer.mute;
  }

  /** The silence that this node's own delays could explain. No peer is suspected sooner. */
  public Duration limit() {
    return Duration.ofNanos(ownLimit);
  }

  /** The limit of a calm cluster. No voter gives up a leader that it has heard more recently. */
  public Duration shortestLimit() {
    return Duration.ofNanos(bounds.floor());
  }

  /** Something waits for a peer, so it is watched closely for a period. Cheap enough for a call. */
  public void expect(String peerId) {
    PeerPulse peer = peers.get(peerId);
    if (peer != null && !peer.expected) {
      peer.expected = true;
      if (!peer.watched) {
        wake();
      }
    }
  }

  /** This node has sent entries, or confirmed a read. Cheap enough for each. */
  public void worked() {
    if (!worked) {
      worked = true;
      if (!busy) {
        wake();
      }
    }
  }

  /**
   * Any message of a peer has come. Cheap enough for each.
   *
   * @param leading whether only a leader sends it
   */
  public void heard(String peerId, boolean leading) {
    PeerPulse peer = peers.get(peerId);
    if (peer == null) {
      return;
    }
    if (leading && !peer.heardLeading) {
      peer.heardLeading = true;
    }
    if (!peer.heard) {
      peer.heard = true;
      if (peer.liveness == Liveness.LATE || peer.liveness == Liveness.SUSPECT) {
        wake();
      }
    }
  }

  /** The echo of a peer's beat. */
  public Echo answer(Beat beat) {
    heard(beat.from(), false);
    PeerPulse peer = peers.get(beat.from());
    if (peer != null && !peer.vacancies.equals(beat.vacancies())) {
      peer.vacancies = beat.vacancies();
      thread.execute(() -> tellAll(Listener::vacanciesChanged));
    }
    Echo known = latest;
    boolean isNew = known.reportVersion() != beat.knownReport();
    return new Echo(
        busy, wallMillis.getAsLong(), known.reportVersion(), isNew ? known.report() : null);
  }

  /** Whether a peer is suspected, or was within the shortest election timeout. */
  public boolean wasSuspected(String peerId) {
    PeerPulse peer = peers.get(peerId);
    return peer != null
        && running
        && (peer.liveness == Liveness.SUSPECT
            || nanoTime.getAsLong() - peer.suspectedAt < bounds.outage());
  }

  /** Null if the peer has told none for the group. */
  public @Nullable Vacancy vacancyAt(String peerId, UUID group) {
    PeerPulse peer = peers.get(peerId);
    return (peer == null ? List.<Vacancy>of() : peer.vacancies)
        .stream().filter(each -> each.group().equals(group)).findAny().orElse(null);
  }

  /** Replaces this node's vacancies, and tells all peers at once. For one thread. */
  public void tell(List<Vacancy> own) {
    if (!own.equals(vacancies)) {
      vacancies = List.copyOf(own);
      thread.execute(() -> {
        ordered.forEach(peer -> peer.tell(nanoTime.getAsLong()));
        pass.run();
      });
    }
  }

  private void wake() {
    if (running && woken.compareAndSet(false, true)) {
      thread.execute(pass);
    }
  }

  private void pass() {
    woken.set(false);
    if (!running) {
      return;
    }
    long now = nanoTime.getAsLong();
    long late = Math.max(0, now - dueAt);
    long step = now - passedAt - Math.max(0, late - TICK_NANOS);
    passedAt = now;
    ownDelays.add(late);
    ownLimit = ownDelays.at(now);
    long pause = TICK_NANOS;
    try {
      survey(now);
      pause = Math.min(stepOwn(now, step), stepPeers(now, step));
    } finally {
      schedule(now, Math.max(0, pause));
    }
  }

  private long stepOwn(long now, long step) {
    if (worked) {
      worked = false;
      busyUntil = now + BUSY_NANOS;
    }
    unreported += step;
    // Before the change, because the time up to the first call was no wait for it.
    if (unreported >= (busy ? TICK_NANOS : PERIOD_NANOS) || busy != (now - busyUntil < 0)) {
      Duration elapsed = Duration.ofNanos(unreported);
      unreported = 0;
      tellAll(listener -> listener.passed(elapsed));
    }
    busy = now - busyUntil < 0;
    return (busy ? TICK_NANOS : PERIOD_NANOS) - unreported;
  }

  private long stepPeers(long now, long step) {
    long pause = PERIOD_NANOS;
    for (PeerPulse peer : ordered) {
      Liveness before = peer.liveness;
      pause = Math.min(pause, peer.step(now, step, ownLimit));
      Liveness after = peer.liveness;
      if (after != before) {
        tellAll(listener -> listener.changed(peer.id, after));
      }
    }
    return pause;
  }

  private void schedule(long now, long pause) {
    if (next != null) {
      next.cancel(false);
    }
    dueAt = now + pause;
    next = thread.schedule(pass, pause, TimeUnit.NANOSECONDS);
  }

  private void survey(long now) {
    if (now - surveyAt < 0) {
      return;
    }
    surveyAt = now + PERIOD_NANOS / 2;
    Set<String> wanted = new TreeSet<>(members.get());
    wanted.addAll(included);
    wanted.remove(self);
    if (!wanted.equals(peers.keySet())) {
      ordered.stream().filter(peer -> !wanted.contains(peer.id)).forEach(PeerPulse::close);
      peers.keySet().retainAll(wanted);
      reports.keySet().retainAll(wanted);
      untold.retainAll(wanted);
      ordered =
          wanted.stream()
              .map(id -> peers.computeIfAbsent(id, _ -> new PeerPulse(id, owner, bounds, now)))
              .toList();
    }
  }

  private void tellAll(Consumer<Listener> news) {
    listeners.forEach(news);
  }

  /** Brings the callbacks of the links to the thread. */
  private final class Links implements PeerPulse.Owner {
    @Override
    public Link open(PeerPulse peer) {
      Callbacks callbacks = new Callbacks(peer);
      Link link = links.open(peer.id, callbacks);
      callbacks.link = link;
      return link;
    }

    @Override
    public Beat beat(long knownReport) {
      return new Beat(self, knownReport, vacancies);
    }

    @Override
    public void reconnect(String peerId) {
      links.reconnect(peerId);
    }
  }

  private final class Callbacks implements PulseLinks.Listener {
    private final PeerPulse peer;

    /** Confined to the thread. */
    private @Nullable Link link;

    Callbacks(PeerPulse peer) {
      this.peer = peer;
    }

    @Override
    public void echoed(Echo echo) {
      long arrivedAt = nanoTime.getAsLong();
      whileInUse(() -> {
        long roundTrip = peer.echoed(echo, arrivedAt);
        if (echo.report() != null) {
          reports.put(peer.id, echo.report());
        }
        byte[] report = untold.remove(peer.id) ? reports.get(peer.id) : echo.report();
        tellAll(listener -> listener.echoed(peer.id, roundTrip, report));
        if (echo.wallMillis() != 0) {
          tellAll(
              listener -> listener.clockRead(peer.id, echo.wallMillis(), arrivedAt - roundTrip));
        }
      });
    }

    @Override
    public void ended(boolean mute) {
      whileInUse(() -> peer.ended(mute, nanoTime.getAsLong()));
    }

    private void whileInUse(Runnable news) {
      thread.execute(() -> {
        if (peer.uses(link)) {
          new PeriodicTask("reading a pulse", news).run();
          pass.run();
        }
      });
    }
  }
}
