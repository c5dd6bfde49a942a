package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Session;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Numbers writes so that the cluster applies each once, however often it is sent.
 *
 * <p>There is a session per shard: a shard without a leader then holds back the acknowledgement of
 * its own writes only, and nodes forget outcomes early. A write keeps its number when the shard is
 * split or merged, because the new shards inherit the sessions.
 *
 * <p>A session ends when it takes no new writes and its last one is finished.
 *
 * <p>Confined to the client's I/O thread.
 */
final class WriteSessions {
  /**
   * Most numbers of one session from its lowest unfinished write on. Nodes remember 1,024 outcomes
   * of a session; one more would make them forget the lowest.
   */
  static final int WINDOW = 1024;

  private final Supplier<ByteString> ids;
  private final BiConsumer<CloseSession, Shard> ended;
  private final Map<Long, Numbering> current = new HashMap<>();

  /**
   * @param ended notified once of each session that ends, with the shard as it was at its beginning
   */
  WriteSessions(Supplier<ByteString> ids, BiConsumer<CloseSession, Shard> ended) {
    this.ids = ids;
    this.ended = ended;
  }

  /** One session: numbers from 1 on, and which of them are finished. */
  private static final class Numbering {
    private final ByteString clientId;
    private final Shard shard;
    // Bit 0 stands for lowestUnfinished.
    private BitSet finished = new BitSet(WINDOW);
    private long lowestUnfinished = 1;
    private long next = 1;
    // Whether the shard's log holds an outcome of this session.
    private boolean known;
    // Attempts that acknowledged nothing and may still arrive. Only these can open a session.
    private long openersInDoubt;

    Numbering(ByteString clientId, Shard shard) {
      this.clientId = clientId;
      this.shard = shard;
    }

    long acknowledgedBelow() {
      return known ? lowestUnfinished : 1;
    }

    boolean isFull() {
      return next - lowestUnfinished >= WINDOW;
    }

    void finish(long sequence) {
      finished.set((int) (sequence - lowestUnfinished));
      int done = finished.nextClearBit(0);
      if (done > 0) {
        finished = finished.get(done, WINDOW);
        lowestUnfinished += done;
      }
    }
  }

  /** The number of one write, the same for all its attempts. */
  static final class Ticket {
    private final Numbering numbering;
    private final long sequence;
    // Whether its latest attempt counts in openersInDoubt.
    private boolean opener;

    private Ticket(Numbering numbering, long sequence) {
      this.numbering = numbering;
      this.sequence = sequence;
    }

    /** Begins an attempt; returns what travels with it. */
    Session attempt() {
      opener = numbering.acknowledgedBelow() == 1;
      if (opener) {
        numbering.openersInDoubt++;
      }
      return stamp();
    }

    /** Its number, and what is acknowledged now. Only while the write is unfinished. */
    Session stamp() {
      return Session.newBuilder()
          .setClientId(numbering.clientId)
          .setSequence(sequence)
          .setAcknowledgedBelow(numbering.acknowledgedBelow())
          .build();
    }

    /** The latest attempt was applied or refused: it cannot reach a shard any more. */
    void settle() {
      if (opener) {
        opener = false;
        numbering.openersInDoubt--;
      }
    }
  }

  /** Numbers a new write. A session whose window is full is left to its writes in flight. */
  Ticket open(Shard shard) {
    Numbering numbering = current.get(shard.shardId());
    if (numbering == null || numbering.isFull()) {
      numbering = new Numbering(ids.get(), shard);
      current.put(shard.shardId(), numbering);
    }
    return new Ticket(numbering, numbering.next++);
  }

  /**
   * The cluster gave an outcome. Only then are numbers acknowledged: who acknowledges and is not
   * known to a shard counts as forgotten there, and a session whose first writes never got there
   * must not.
   */
  void known(Ticket ticket) {
    ticket.numbering.known = true;
    ticket.settle();
  }

  /** The caller knows the outcome of a write, or has given it up. */
  void finish(Ticket ticket) {
    Numbering numbering = ticket.numbering;
    numbering.finish(ticket.sequence);
    if (!numbering.equals(current.get(numbering.shard.shardId()))) {
      endIfFinished(numbering);
    }
  }

  /** The cluster does not know the ticket's session any more: new writes must start another. */
  void expire(Ticket ticket) {
    current.remove(ticket.numbering.shard.shardId(), ticket.numbering);
  }

  /** Sessions of shards that were merged away take no new writes. */
  void retain(ShardMap map) {
    for (Numbering numbering : List.copyOf(current.values())) {
      if (map.byId(numbering.shard.shardId()) == null) {
        current.remove(numbering.shard.shardId());
        endIfFinished(numbering);
      }
    }
  }

  /** No session takes new writes any more. */
  void close() {
    current.values().forEach(this::endIfFinished);
    current.clear();
  }

  private void endIfFinished(Numbering numbering) {
    if (numbering.lowestUnfinished == numbering.next) {
      ended.accept(
          CloseSession.newBuilder()
              .setClientId(numbering.clientId)
              .setSettled(numbering.openersInDoubt == 0)
              .build(),
          numbering.shard);
    }
  }
}
