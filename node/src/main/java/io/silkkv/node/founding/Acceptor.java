package io.silkkv.node.founding;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.node.storage.FoundingFile;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.FoundersGrpc;
import io.silkkv.v1.FoundingBallot;
import io.silkkv.v1.FoundingVote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * A founder's vote on the founding id: the acceptor of single-decree Paxos. It owns the node's
 * {@link FoundingFile}. Thread-safe; waits for the disk.
 */
final class Acceptor extends FoundersGrpc.FoundersImplBase {
  private final DataDirectory directory;
  private final BooleanSupplier hasServed;

  @GuardedBy("this")
  private FoundingFile stored;

  /**
   * @param hasServed whether the node has or had a shard map. Its cluster exists then, and a new
   *     node must not take that for a fresh one
   */
  Acceptor(DataDirectory directory, FoundingFile stored, BooleanSupplier hasServed) {
    this.directory = directory;
    this.stored = stored;
    this.hasServed = hasServed;
  }

  @Override
  public void vote(FoundingBallot ballot, StreamObserver<FoundingVote> out) {
    try {
      out.onNext(vote(ballot));
      out.onCompleted();
    } catch (UncheckedIOException | IllegalArgumentException e) {
      out.onError(Status.UNAVAILABLE.withDescription("no vote: " + e).asException());
    }
  }

  synchronized FoundingVote vote(FoundingBallot ballot) {
    FoundingFile next = after(ballot);
    // A proposer makes each ballot once, so a ballot that changes nothing is refused.
    boolean granted = !next.equals(stored);
    store(next);
    FoundingVote.Builder vote =
        FoundingVote.newBuilder().setGranted(granted).setPromised(next.promised());
    UUID proposal = next.proposal();
    if (proposal != null) {
      vote.getAcceptedBuilder().setNumber(next.accepted()).setFoundingId(UuidBytes.of(proposal));
    }
    return vote.build();
  }

  @GuardedBy("this")
  private FoundingFile after(FoundingBallot ballot) {
    UUID id = stored.id();
    if (hasServed.getAsBoolean() || (id != null && !id.equals(stored.proposal()))) {
      return stored;
    }
    if (ballot.getFoundingId().isEmpty()) {
      return ballot.getNumber() > stored.promised() ? stored.promising(ballot.getNumber()) : stored;
    }
    UUID proposed = UuidBytes.parse("founding id", ballot.getFoundingId());
    return ballot.getNumber() >= stored.promised() && (id == null || id.equals(proposed))
        ? stored.accepting(ballot.getNumber(), proposed)
        : stored;
  }

  synchronized FoundingFile stored() {
    return stored;
  }

  /** Durably records the node's founding id. */
  synchronized void belongTo(UUID id, Set<Long> started) {
    store(stored.belongingTo(id, started));
  }

  @GuardedBy("this")
  private void store(FoundingFile next) {
    try {
      if (!next.equals(stored)) {
        next.write(directory);
        stored = next;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
