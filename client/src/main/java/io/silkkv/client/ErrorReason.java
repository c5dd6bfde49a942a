package io.silkkv.client;

/**
 * Why a call failed; the same words as on the wire, and three for what happens in the client
 * itself.
 */
public enum ErrorReason {
  /** A field is missing or malformed. */
  INVALID_ARGUMENT,
  /** A key is longer than the limit. */
  KEY_TOO_LARGE,
  /** A value is longer than the limit. */
  VALUE_TOO_LARGE,
  /** A batch is larger than the limit. */
  BATCH_TOO_LARGE,
  /** The node did not lead the shard and could not forward. */
  NOT_LEADER,
  /** The shard has no known leader now. */
  NO_LEADER,
  /** The client's routing was old. */
  STALE_EPOCH,
  /** The shard was not where the client believed it to be. */
  SHARD_NOT_FOUND,
  /** Too much was in flight, at the node or in this client. */
  OVERLOADED,
  /** The cluster no longer knows the outcome of a write that it may have applied. */
  SESSION_EXPIRED,
  /** The deadline passed first. */
  DEADLINE_EXCEEDED,
  /** A connection or a node went away, or could not be reached. */
  UNAVAILABLE,
  /** The node was shutting down. */
  SHUTTING_DOWN,
  /** Data on the node is damaged. */
  DATA_CORRUPT,
  /** A fault of the node. */
  INTERNAL,
  /** The nodes disagreed about the leader. */
  TOO_MANY_HOPS,
  /** No replica that was asked could tell that its data is as fresh as the read wanted it. */
  TOO_STALE,
  /** The state that a scan reads was given up. */
  VIEW_EXPIRED,
  /** A disk that holds the shard is nearly full; deletes pass. */
  DISK_FULL,
  /** The calling thread was interrupted. */
  INTERRUPTED,
  /** The client was closed. */
  CLOSED,
  /** The nodes refused the client's certificate, token or lack of TLS, or the client theirs. */
  UNAUTHENTICATED,
  /** The user lacks a permission. */
  PERMISSION_DENIED,
  /** An increment, max or min found a value that is no 64-bit decimal number. */
  NOT_A_NUMBER,
  /** The result of an increment does not fit 64 bits. */
  COUNTER_OVERFLOW,
  /** Some node runs a release that is too old for the call. */
  UNSUPPORTED,
  /** Changes that a watch needs are not kept any more. */
  HISTORY_LOST,
  /** Other transactions kept the keys of this one locked. */
  CONFLICT,
  /** A transaction no longer had its lock. */
  LOCK_LOST,
  /** A role of the user had used up its calls or bytes per second. */
  RATE_LIMITED,
  /** An increment would have taken its key beyond its bound. */
  BOUND_EXCEEDED
}
