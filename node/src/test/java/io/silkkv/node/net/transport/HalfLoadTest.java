package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.net.admission.Admission;
import io.silkkv.node.net.admission.Admission.Decision;
import io.silkkv.node.net.admission.Admission.Load;
import io.silkkv.node.net.admission.OverloadDetector;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.net.admission.Shed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Event loops below half of their capacity, in virtual time. The sockets are models. What measures
 * their waits, and what decides from those, is the product's code.
 */
class HalfLoadTest {
  private static final long MICRO = 1_000;
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** What a loop spends on a full read. */
  private static final long READ_NANOS = 5 * MILLI;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void nothingIsShedWhateverTheDeadlineRoundTripPacketsCoresOrEarlierPause() {
    for (int round = 0; round < Rounds.of(120); round++) {
      RandomGenerator random = seeded.random();
      Node node = new Node(random, random.nextDouble(0.01, 0.5));
      assertThat(node.shedWithin(5 * SECOND)).as("before the pause in round %d", round).isZero();

      long pause = random.nextLong(5 * SECOND);
      node.pause(pause);
      // Until the backlog is gone, the node has more than its capacity.
      int duringBacklog = node.shedWithin(2 * pause + 3 * SECOND);

      assertThat(pause > SECOND ? 0 : duringBacklog)
          .as("after a short pause in round %d", round)
          .isZero();
      assertThat(node.shedWithin(5 * SECOND)).as("later in round %d", round).isZero();
      assertThat(node.overload.isOverloaded()).isFalse();
    }
  }

  @Test
  void theSameNodeShedsAtTwiceItsCapacity() {
    assertThat(new Node(seeded.random(), 2).shedWithin(5 * SECOND)).isPositive();
  }

  private static final class Node {
    final OverloadDetector overload = new OverloadDetector(0);
    final RandomGenerator random;
    final List<Loop> loops = new ArrayList<>();
    long now;
    int shed;

    Node(RandomGenerator random, double load) {
      this.random = random;
      for (int cores = 1 << random.nextInt(6); cores > 0; cores--) {
        loops.add(new Loop(this, load));
      }
    }

    void pause(long nanos) {
      loops.forEach(loop -> loop.now = Math.max(loop.now, now + nanos));
    }

    int shedWithin(long nanos) {
      shed = 0;
      for (long end = now + nanos; now < end; now += 100 * MILLI) {
        loops.forEach(loop -> loop.runUntil(now));
        overload.tick(now);
      }
      return shed;
    }

    void call(SocketWait wait) {
      long socketNanos = wait.nanos();
      long timeout = MILLI << random.nextInt(14);
      Load load = overload.load(wait.mayHaveBacklog(), Load.NONE);
      if (Admission.decide(Priority.FOREGROUND, load, timeout, socketNanos, 0) == Decision.SERVE) {
        overload.waited(socketNanos);
        overload.served(0);
      } else {
        overload.count(Shed.WAITING, 1, true);
        shed++;
      }
    }
  }

  private static final class Loop {
    final Node node;
    final LoopLag lag = new LoopLag(0);
    final List<Socket> sockets = new ArrayList<>();
    long now;
    long timerDue;

    Loop(Node node, double load) {
      this.node = node;
      int count = node.random.nextInt(1, 4);
      for (int i = 0; i < count; i++) {
        sockets.add(new Socket(node.random, load / count));
      }
    }

    void runUntil(long end) {
      while (now < end) {
        long next = timerDue;
        for (Socket socket : sockets) {
          poll(socket);
          next = Math.min(next, socket.readableAt());
        }
        if (timerDue <= now) {
          timerDue = now + lag.fired(now);
        }
        now = Math.max(now + MICRO, Math.min(end, next));
      }
    }

    void poll(Socket socket) {
      if (socket.readableAt() > now) {
        socket.wait.foundEmpty();
        return;
      }
      int bytes = socket.read(now, lag.nanos(now));
      if (bytes > 0) {
        node.call(socket.wait);
      }
      now += READ_NANOS * bytes / SocketReads.READ_BYTES;
    }
  }

  /** Packets of one size arrive at an even pace, with the answers to pings between them. */
  private static final class Socket {
    private static final int[] PACKET_BYTES = {1_448, 9_000, 16 << 10, 64 << 10, 128 << 10};

    final SocketWait wait = new SocketWait();
    final Queue<Long> pingAnswers = new ArrayDeque<>();
    final int packetBytes;
    final long gapNanos;
    final long roundTripNanos;
    long bytesRead;

    Socket(RandomGenerator random, double load) {
      packetBytes = PACKET_BYTES[random.nextInt(PACKET_BYTES.length)];
      gapNanos = (long) (READ_NANOS * packetBytes / load / SocketReads.READ_BYTES);
      roundTripNanos = (100 * MICRO) << random.nextInt(14);
    }

    long unreadSince() {
      return (bytesRead / packetBytes + 1) * gapNanos;
    }

    long readableAt() {
      return pingAnswers.isEmpty() ? unreadSince() : Math.min(unreadSince(), pingAnswers.element());
    }

    int read(long now, long lagNanos) {
      int bytes = (int) Math.min(SocketReads.READ_BYTES, now / gapNanos * packetBytes - bytesRead);
      bytesRead += bytes;
      wait.read(now, bytes, lagNanos);
      while (!pingAnswers.isEmpty() && pingAnswers.element() <= Math.min(now, unreadSince())) {
        pingAnswers.remove();
        wait.pingAnswered();
      }
      if (bytes > 0 && wait.pings()) {
        pingAnswers.add(now + roundTripNanos);
      }
      return bytes;
    }
  }
}
