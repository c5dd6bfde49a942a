package io.silkkv.raftsm.options;

import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.history.HistoryOptions;

/**
 * The limits and resources of a node's replicas.
 *
 * @param sessions bounds of the session table; the same on all nodes
 * @param proposals how commands share log entries
 * @param sessionBytes memory of the session tables of all replicas of a node. A leader gives its
 *     shard a share of its node's by need, on all replicas; so the bound holds where nodes have
 *     about equally many sessions
 * @param unflushedLogBytes applied log after which a memtable is flushed however small it is: it
 *     bounds what a restart replays and what cannot be purged
 * @param history how many changes of watched shards a node keeps
 * @param diskReaders threads of a node that read ahead for the entries which it has received
 * @param allUpgraded whether the cluster was at the current feature level when the node started
 */
public record ReplicaOptions(
    SessionOptions sessions,
    ProposalOptions proposals,
    long sessionBytes,
    long unflushedLogBytes,
    HistoryOptions history,
    int diskReaders,
    boolean allUpgraded) {

  /** 128 MiB of sessions, 256 MiB of unflushed log, four disk readers. */
  public static final ReplicaOptions DEFAULT =
      new ReplicaOptions(
          SessionOptions.DEFAULT,
          ProposalOptions.DEFAULT,
          128L << 20,
          256L << 20,
          HistoryOptions.DEFAULT,
          4,
          true);

  /**
   * @throws IllegalArgumentException when the limit is not positive
   */
  public ReplicaOptions {
    if (unflushedLogBytes < 1 || sessionBytes < 1 || diskReaders < 1) {
      throw new IllegalArgumentException(
          "unflushedLogBytes, sessionBytes and diskReaders must be positive");
    }
  }
}
