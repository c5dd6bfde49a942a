package io.silkkv.raftsm;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.raftsm.apply.ReplicaStore;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Applies entries, and when one needs a file that is damaged, waits until the file is replaced and
 * applies it then: nothing may be left out, and nothing else can be done. Confined to the thread
 * that applies.
 */
final class EntryApplier {
  private final String shard;
  private final ReplicaStore store;
  private final SnapshotPositions positions;
  private final ReplicaRepair repair;

  /** Never false again. */
  private volatile boolean closing;

  /** Whether an entry was passed over because the replica stops: then all that follow are too. */
  private boolean stopped;

  EntryApplier(
      String shard, ReplicaStore store, SnapshotPositions positions, ReplicaRepair repair) {
    this.shard = shard;
    this.store = store;
    this.positions = positions;
    this.repair = repair;
  }

  /** From now on nothing is applied: what is committed is in the log, for the next start. */
  void close() {
    closing = true;
  }

  /**
   * Applies an entry with commands.
   *
   * @param proposal who waits here for the outcome; null when nobody does
   * @param bytes the entry as it is in the log
   * @param passed run before callers learn the outcome, unless the replica stops
   * @return whether the engine holds the entry now; not when Raft replaces the engine, and what was
   *     to be applied is in the new one, and not when the replica stops
   */
  boolean apply(
      @Nullable Proposal proposal, ByteString bytes, long term, long index, Runnable passed) {
    if (proposal != null) {
      proposal.markApplying();
    }
    LogEntry entry = proposal == null ? EntryCodec.decode(LogBytes.of(bytes)) : proposal.entry();
    Results results = new Results();
    boolean held = whenHealthy(() -> results.list = store.apply(entry, term, index, bytes.size()));
    if (!stopped) {
      passed.run();
    }
    if (proposal != null) {
      answer(proposal, results.list);
    }
    return held;
  }

  private static final class Results {
    @Nullable List<CommandResult> list;
  }

  private void answer(Proposal proposal, @Nullable List<CommandResult> results) {
    if (results != null) {
      proposal.complete(results);
      return;
    }
    String why =
        stopped
            ? ": the replica stops, and applies the entry when it starts again"
            : ": applied in a copy that replaced damaged files";
    proposal.fail(ProposalException.unknownOutcome(shard + why, null, null));
  }

  /**
   * Passes an entry of Raft's own; otherwise as {@link #apply}.
   *
   * @param passed run when it is passed, unless the replica stops
   */
  boolean skip(long term, long index, Runnable passed) {
    boolean held = whenHealthy(() -> store.skip(term, index));
    if (!stopped) {
      passed.run();
    }
    return held;
  }

  /** Whether the step was made. */
  private boolean whenHealthy(Runnable step) {
    try {
      while (!closing && !repair.replacedByRaft()) {
        boolean behindTheLog = positions.reported().index() > store.applied().index();
        if (behindTheLog && !repair.awaitHealed()) {
          return false;
        }
        try {
          step.run();
          return true;
        } catch (CorruptionException damage) {
          repair.damaged(String.valueOf(damage.getMessage()));
          if (!repair.awaitHealed()) {
            return false;
          }
        }
      }
    } catch (StoppedException stopping) {
      if (!closing) {
        throw stopping;
      }
    }
    stopped |= closing;
    return false;
  }
}
