package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One key with its only writer, and a reader. Writes are numbered from 1 and follow each other, and
 * each is repeated in a session until it is acknowledged. So every answer can be judged at once.
 */
final class Key {
  /** What its writes are. */
  enum Kind {
    /** Puts, some of them large, and every fifth write a delete. */
    REGISTER,
    COUNTER,
    /** Puts with a TTL, mostly far enough apart to expire. */
    LEASE
  }

  private static final Duration TTL = Duration.ofSeconds(8);
  private static final int THINK_MILLIS = 5_000;

  /** So often, a write is part of a transaction with a key in any shard. */
  private static final int WRITES_PER_COMMIT = 3;

  final ByteString name;
  final Kind kind;
  private final SimulatedCluster cluster;
  private final World world;
  private final ByteString clientId;

  /** The last write that was sent, and when it was first. */
  private long sent;

  private long sentAt;
  private long acknowledged;

  /** The last write that was acknowledged or read. */
  private long certain;

  /** By the number of a write: it cannot expire before. */
  private final List<Long> livesUntil = new ArrayList<>(List.of(0L));

  private boolean stopped;
  private boolean confirmed;

  Key(SimulatedCluster cluster, String name, Kind kind) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.name = ByteString.copyFromUtf8(name);
    this.kind = kind;
    this.clientId = cluster.newClientId();
  }

  void start() {
    think(this::writeNext);
    think(this::read);
  }

  /** No further write begins. */
  void stop() {
    stopped = true;
  }

  /** Whether a read has found what the last write left for good. */
  boolean isConfirmed() {
    return confirmed;
  }

  long acknowledged() {
    return acknowledged;
  }

  /** Whether a write that began after a moment is acknowledged. */
  boolean wroteSince(long moment) {
    return sentAt > moment && acknowledged == sent;
  }

  private void think(Runnable next) {
    world.after(world.between(1, THINK_MILLIS), next);
  }

  private void writeNext() {
    if (!stopped) {
      sent++;
      sentAt = world.now();
      livesUntil.add(sentAt + (long) (TTL.toNanos() / (1 + SimulatedNode.DRIFT)) - 2_000_000);
      write();
    }
  }

  private void write() {
    WriteRequest.Builder request =
        WriteRequest.newBuilder()
            .setSession(
                Session.newBuilder()
                    .setClientId(clientId)
                    .setSequence(sent)
                    .setAcknowledgedBelow(sent))
            .addMutations(mutation());
    boolean commits = sent % WRITES_PER_COMMIT == 0;
    if (commits) {

      ByteString other =
          ByteString.copyFromUtf8(Character.toString('a' + (int) (sent * 7 % 26)) + "/" + this);
      request.addMutationsBuilder().getDeleteBuilder().setKey(other);
    }
    cluster.call(
        world.any(cluster.nodes),
        commits ? KvGrpc.getCommitMethod() : KvGrpc.getWriteMethod(),
        request.build(),
        answer -> {
          // An answer may also be lost on its way to the application.
          if (answer.isEmpty() || world.random().nextInt(10) == 0) {
            world.after(world.between(1, 2_000), this::write);
          } else {
            written(answer.get());
          }
        });
  }

  private Mutation mutation() {
    Mutation.Builder mutation = Mutation.newBuilder();
    if (kind == Kind.COUNTER) {
      mutation.getIncrementBuilder().setKey(name).setDelta(1);
    } else if (kind == Kind.LEASE) {
      mutation
          .getExpiringPutBuilder()
          .setKey(name)
          .setValue(value(sent))
          .setTtlMillis(TTL.toMillis());
    } else if (deletes(sent)) {
      mutation.getDeleteBuilder().setKey(name);
    } else {
      mutation.getPutBuilder().setKey(name).setValue(value(sent));
    }
    return mutation.build();
  }

  private void written(WriteResponse response) {
    world.note(this + " write " + sent + " has version " + response.getVersion());
    if (kind == Kind.COUNTER && response.getCounters(0) != sent) {
      world.found(
          "not exactly once: increment "
              + sent
              + " of "
              + this
              + " gave "
              + response.getCounters(0));
    }
    acknowledged = sent;
    certain = sent;
    world.after(
        kind == Kind.LEASE ? world.between(5_000, 12_000) : Duration.ZERO,
        () -> think(this::writeNext));
  }

  private boolean deletes(long write) {
    return write == 0 || (kind == Kind.REGISTER && write % 5 == 0);
  }

  /** What a write leaves; empty for no value. */
  ByteString value(long write) {
    int padding = kind == Kind.REGISTER && write % 2 == 0 ? 2 * Layout.BLOB_BYTES : 0;
    return deletes(write) ? ByteString.EMPTY : ByteString.copyFromUtf8(write + " ".repeat(padding));
  }

  /** Whether the value of a write may have expired by now. */
  boolean mayHaveExpired(long write) {
    return kind == Kind.LEASE && world.now() >= livesUntil.get((int) write);
  }

  private void read() {
    long least = certain;
    boolean last = stopped && acknowledged == sent;
    ReadMode mode = world.any(List.of(ReadMode.READ_LEADER, ReadMode.READ_ANY_REPLICA));
    cluster.call(
        world.any(cluster.nodes),
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder()
            .setKey(name)
            .setHeader(RequestHeader.newBuilder().setRead(mode))
            .build(),
        answer -> {
          answer.ifPresent(found -> {
            judge(found.getValue(), least);
            confirmed |= last && (kind != Kind.LEASE || !found.getFound());
          });
          think(this::read);
        });
  }

  private void judge(ByteString found, long least) {
    world.note(this + " is " + found.toStringUtf8().trim());
    for (long write = least; write <= sent; write++) {
      if (found.equals(value(write)) || (found.isEmpty() && mayHaveExpired(write))) {
        certain = Math.max(certain, write);
        return;
      }
    }
    world.found(
        (found.isEmpty() && kind == Kind.LEASE ? "early expiry: " : "lost write or stale read: ")
            + this
            + " is '"
            + found.toStringUtf8().trim()
            + "' after write "
            + least
            + " of "
            + sent);
  }

  @Override
  public String toString() {
    return name.toStringUtf8();
  }
}
