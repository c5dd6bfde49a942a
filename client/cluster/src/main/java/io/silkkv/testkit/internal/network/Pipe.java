package io.silkkv.testkit.internal.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;

/**
 * One direction of a connection through the proxy. What was read waits until it is due; like a
 * network, it keeps the order and delivers later what it could not deliver while the link was cut.
 * For the proxy's thread.
 */
final class Pipe {
  /** Bytes that wait in one direction; beyond, the sender is not read and has to wait. */
  private static final int MAX_WAITING_BYTES = 1 << 20;

  static final int CHUNK = 64 << 10;

  /** The first retransmission timeout of Linux. */
  private static final long RETRANSMIT_NANOS = 200_000_000;

  private record Chunk(long due, ByteBuffer bytes) {}

  private final SocketChannel from;
  private final SocketChannel to;
  private final String origin;
  private final String target;
  private final Deque<Chunk> waiting = new ArrayDeque<>();
  private int waitingBytes;
  private boolean ended;
  private boolean finished;

  /** Whether the receiver did not take all of the last write. */
  private boolean full;

  Pipe(SocketChannel from, SocketChannel to, String origin, String target) {
    this.from = from;
    this.to = to;
    this.origin = origin;
    this.target = target;
  }

  SocketChannel source() {
    return from;
  }

  SocketChannel sink() {
    return to;
  }

  String origin() {
    return origin;
  }

  String target() {
    return target;
  }

  /** Whether more may be read. */
  boolean canRead() {
    return !ended && waitingBytes < MAX_WAITING_BYTES;
  }

  /** Reads what is there, through a scratch buffer. */
  void read(LinkState link, Uplink uplink, long now, Random random, ByteBuffer scratch)
      throws IOException {
    int count = link.chunkBytes();
    while (canRead() && count == link.chunkBytes()) {
      count = from.read(scratch.clear().limit(link.chunkBytes()));
      if (count < 0) {
        ended = true;
        return;
      }
      if (count == 0) {
        return;
      }
      ByteBuffer bytes = ByteBuffer.allocate(count).put(scratch.flip()).flip();
      long due = now + uplink.waitNanos(count, now) + link.delayNanos();
      if (link.jitterNanos() > 0) {
        due += random.nextLong(link.jitterNanos());
      }
      while (random.nextDouble() < link.loss()) {
        due += RETRANSMIT_NANOS;
      }
      // Later bytes do not overtake.
      due = waiting.isEmpty() ? due : Math.max(due, waiting.getLast().due());
      due += link.nanosFor(count);
      waiting.addLast(new Chunk(due, bytes));
      waitingBytes += count;
    }
  }

  /** Makes all that waits due. */
  void makeAllDue(long now) {
    for (int left = waiting.size(); left > 0; left--) {
      waiting.addLast(new Chunk(now, waiting.removeFirst().bytes()));
    }
  }

  /** Writes what is due, packet by packet; whether the receiver is full and must be waited for. */
  boolean write(LinkState link, long now, int packetBytes) throws IOException {
    if (link.cut()) {
      return false;
    }
    while (!waiting.isEmpty() && waiting.getFirst().due() - now <= 0) {
      ByteBuffer bytes = waiting.getFirst().bytes();
      if (link.holds(bytes.limit())) {
        return false;
      }
      ByteBuffer packet = bytes.slice(bytes.position(), Math.min(packetBytes, bytes.remaining()));
      waitingBytes -= to.write(packet);
      bytes.position(bytes.position() + packet.position());
      full = packet.hasRemaining();
      if (full) {
        return true;
      }
      if (!bytes.hasRemaining()) {
        waiting.removeFirst();
      }
    }
    if (ended && waiting.isEmpty() && !finished) {
      finished = true;
      to.shutdownOutput();
    }
    return false;
  }

  /** Nanoseconds until something is due; -1 when nothing waits, or time alone will not move it. */
  long untilDue(LinkState link, long now) {
    return waiting.isEmpty() || link.holds(waiting.getFirst().bytes().limit()) || full
        ? -1
        : Math.max(0, waiting.getFirst().due() - now);
  }

  /** Whether everything was passed on, with the end. */
  boolean isFinished() {
    return finished;
  }
}
