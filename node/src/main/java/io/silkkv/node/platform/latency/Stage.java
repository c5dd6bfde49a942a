package io.silkkv.node.platform.latency;

import java.util.List;
import java.util.Locale;

/** What a call waits for. At each moment it is in one stage. */
public enum Stage {
  /** Its turn to be read. Only the slow log counts this, because it is an upper bound. */
  SOCKET,
  /** A leader of its group. */
  LEADER,
  /** The end of its shard's split, merge or handover. */
  MOVE,
  /** A worker. */
  QUEUE,
  /** The end of a transaction that has locked its keys. */
  LOCK,
  /** The next log entry of its group. */
  BATCH,
  /** The leader's own log. */
  LOG_SYNC,
  /** Other replicas: a write after the leader's sync, a read for proof that it is fresh. */
  REPLICATION,
  /** The applying thread, with its own entry and earlier ones. */
  APPLY,
  /** Its turn on a worker that reads tables. */
  FILE_READ,
  /** The node that it was forwarded to. */
  FORWARD,
  /** Pauses of the garbage collector. */
  GC,
  /** A CPU, as far as {@link ProcessPauses} can tell. */
  CPU,
  OTHER;

  /** In their order. */
  public static final List<Stage> ALL = List.of(values());

  /** The name in metrics and in the slow log. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
