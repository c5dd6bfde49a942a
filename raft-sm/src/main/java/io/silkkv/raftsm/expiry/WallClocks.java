package io.silkkv.raftsm.expiry;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.v1.GetTimeRequest;
import io.silkkv.v1.GetTimeResponse;
import io.silkkv.v1.TransferGrpc;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wall clocks of this node and of the peers that it asks, at most one entry for each node of
 * the cluster. The pulse brings them; a peer is asked only while it does not. Thread-safe; nothing
 * here waits.
 */
public final class WallClocks {
  private static final long RENEW_MILLIS = 1_000;
  private static final long VALID_MILLIS = 3_000;

  /** A reading is void once this node's two clocks differ by more about its age. */
  private static final long SUSPEND_MILLIS = 400;

  private final String self;
  private final Function<String, ? extends Channel> channels;
  private final Platform platform;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();

  /** A clock shows one of these times now. */
  record Bounds(long earliest, long latest) {}

  /** This node's clocks. */
  private record Moment(long nanos, long wall) {}

  private record Reading(Moment asked, long wall, Moment answered) {}

  /**
   * @param channels finds a node by its peer id
   */
  public WallClocks(String self, Function<String, ? extends Channel> channels, Platform platform) {
    this.self = self;
    this.channels = channels;
    this.platform = platform;
  }

  String self() {
    return self;
  }

  long own() {
    return platform.wallClock().millis();
  }

  /** Null for a peer that has not answered lately. */
  @Nullable Bounds of(String peerId) {
    if (peerId.equals(self)) {
      long wall = own();
      return new Bounds(wall, wall);
    }
    Peer peer = peers.get(peerId);
    return peer == null ? null : peer.bounds();
  }

  /** Keeps the clocks of these peers known, and forgets the others. From one thread, every tick. */
  public void follow(Set<String> peerIds) {
    peers.keySet().retainAll(peerIds);
    for (String peerId : peerIds) {
      if (!peerId.equals(self)) {
        peers.computeIfAbsent(peerId, Peer::new).askIfDue();
      }
    }
  }

  /** A peer's clock has shown a time since a moment of the nano clock. For the pulse's thread. */
  public void clockRead(String peerId, long wallMillis, long askedAtNanos) {
    Peer peer = peers.get(peerId);
    if (peer != null) {
      peer.take(wallMillis, askedAtNanos);
    }
  }

  private Moment now() {
    return new Moment(platform.nanoTime().getAsLong(), own());
  }

  private static long millisBetween(Moment from, Moment to) {
    return TimeUnit.NANOSECONDS.toMillis(to.nanos - from.nanos);
  }

  /** Has one question in flight at most. */
  private final class Peer implements StreamObserver<GetTimeResponse> {
    private final String id;

    // Written by the thread that ticks, and while a question is in flight by the one that answers.
    private volatile Moment asked = now();
    private volatile boolean asking;

    private volatile @Nullable Reading reading;

    /** When it last took a reading from the pulse; confined to the pulse's thread. */
    private Moment taken = now();

    Peer(String id) {
      this.id = id;
    }

    /**
     * The own wall clock was not read for the beat. It is derived from an earlier moment, so that
     * any suspend since voids the reading.
     */
    void take(long wall, long askedAtNanos) {
      long since = askedAtNanos - taken.nanos;
      if (since >= 0) {
        Moment beat = new Moment(askedAtNanos, taken.wall + TimeUnit.NANOSECONDS.toMillis(since));
        taken = now();
        reading = new Reading(beat, wall, taken);
      }
    }

    @Nullable Bounds bounds() {
      Reading last = reading;
      if (last == null) {
        return null;
      }
      Moment now = now();
      long age = millisBetween(last.asked, now);
      return age > VALID_MILLIS || Math.abs(now.wall - last.asked.wall - age) > SUSPEND_MILLIS
          ? null
          : new Bounds(last.wall + millisBetween(last.answered, now), last.wall + age);
    }

    void askIfDue() {
      if (asking) {
        return;
      }
      Moment now = now();
      Reading last = reading;
      if (last != null && millisBetween(last.asked, now) < RENEW_MILLIS && bounds() != null) {
        return;
      }
      asked = now;
      asking = true;
      try {
        TransferGrpc.newStub(channels.apply(id))
            .withDeadlineAfter(RENEW_MILLIS, TimeUnit.MILLISECONDS)
            .getTime(GetTimeRequest.getDefaultInstance(), this);
      } catch (IllegalArgumentException | IllegalStateException unknownPeer) {
        onError(unknownPeer);
      }
    }

    @Override
    public void onNext(GetTimeResponse answer) {
      reading = new Reading(asked, answer.getWallMillis(), now());
    }

    @Override
    public void onError(Throwable failure) {

      asking = false;
    }

    @Override
    public void onCompleted() {

      asking = false;
    }
  }
}
