package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.router.Plural;
import io.silkkv.router.Routing;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call failed for good: what could be retried was retried until the deadline. The subclass says
 * what the caller can do about it, {@link #reason} why it happened, {@link #maybeApplied} whether a
 * write may have changed data all the same.
 */
public abstract sealed class KvException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorReason reason;
  private final boolean maybeApplied;

  private KvException(
      ErrorReason reason, String message, boolean maybeApplied, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.maybeApplied = maybeApplied;
  }

  /** Why the call failed. */
  public ErrorReason reason() {
    return reason;
  }

  /**
   * Whether a write may have been applied, or a range delete has deleted a part. False means that
   * it was not and never will be; always false for reads.
   */
  public boolean maybeApplied() {
    return maybeApplied;
  }

  /** Whether the same call may succeed later, with no change on the caller's side. */
  final boolean isTransient() {
    return this instanceof DeadlineExceeded
        || this instanceof Overloaded
        || this instanceof Unavailable
        || this instanceof SessionExpired
        || this instanceof NodeFault;
  }

  /** The request itself is wrong or too large: fix it, do not repeat it. */
  public static final class InvalidRequest extends KvException {
    private static final long serialVersionUID = 1;
    private final String field;

    InvalidRequest(ErrorReason reason, String message, String field, boolean maybeApplied) {
      super(reason, message, maybeApplied, null);
      this.field = field;
    }

    /** The field of the request that is wrong, such as {@code mutations[3].put.key}, or empty. */
    public String field() {
      return field;
    }
  }

  /**
   * The deadline passed first. The cause is the failure of the last attempt, when there was one. A
   * write with {@link #maybeApplied} may have been applied, or may still be.
   */
  public static final class DeadlineExceeded extends KvException {
    private static final long serialVersionUID = 1;

    private final @Nullable Condition conflict;

    DeadlineExceeded(String message, boolean maybeApplied, @Nullable Throwable cause) {
      super(ErrorReason.DEADLINE_EXCEEDED, message, maybeApplied, cause);
      this.conflict = null;
    }

    /** Of a transaction whose last run has failed on a condition. */
    DeadlineExceeded(int runs, Condition conflict) {
      super(
          ErrorReason.DEADLINE_EXCEEDED,
          "the transaction had a conflict in each of its "
              + Plural.of(runs, "run")
              + " until its deadline, and changed nothing. In the last, others changed "
              + keysOf(conflict)
              + ": read less of what they change, peek at it, change it with increment, max or min,"
              + " or give the transaction more time",
          false,
          null);
      this.conflict = conflict;
    }

    private static String keysOf(Condition condition) {
      ByteString end = Routing.end(condition);
      if (end == null) {
        return KeyText.show(condition.getKey());
      }
      return "the range from "
          + KeyText.show(condition.getKey())
          + (end.isEmpty() ? " on" : " up to " + KeyText.show(end));
    }

    /**
     * If conflicts have ended a transaction: the key that its last run had read and others changed,
     * or the start of such a range.
     */
    public Optional<byte[]> conflictKey() {
      return Optional.ofNullable(conflict).map(failed -> failed.getKey().toByteArray());
    }

    /** If that conflict was on a range: its end, exclusive. It has no bytes for no bound. */
    public Optional<byte[]> conflictEnd() {
      return Optional.ofNullable(conflict).map(Routing::end).map(ByteString::toByteArray);
    }
  }

  /** An increment would have taken its key beyond its {@link Bound}, so nothing was changed. */
  public static final class BoundExceeded extends KvException {
    private static final long serialVersionUID = 1;

    private final byte[] key;

    BoundExceeded(String message, ByteString key) {
      super(ErrorReason.BOUND_EXCEEDED, message, false, null);
      this.key = key.toByteArray();
    }

    /** The counter. */
    public byte[] key() {
      return key.clone();
    }
  }

  /**
   * More is in flight than allowed ({@link ErrorReason#OVERLOADED}), more is sent ({@link
   * ErrorReason#RATE_LIMITED}), or more is stored ({@link ErrorReason#DISK_FULL}): slow down and
   * try again later, or delete.
   */
  public static final class Overloaded extends KvException {
    private static final long serialVersionUID = 1;

    Overloaded(ErrorReason reason, String message, boolean maybeApplied) {
      super(reason, message, maybeApplied, null);
    }
  }

  /**
   * The shard could not be reached or served; it may be later. Calls retry this on their own, so it
   * appears as the cause of {@link DeadlineExceeded}.
   */
  public static final class Unavailable extends KvException {
    private static final long serialVersionUID = 1;

    Unavailable(ErrorReason reason, String message, boolean maybeApplied) {
      super(reason, message, maybeApplied, null);
    }
  }

  /**
   * The cluster forgot the outcome of a write that it may have applied, so a repetition could apply
   * it twice. Read what the write would have changed before you decide.
   */
  public static final class SessionExpired extends KvException {
    private static final long serialVersionUID = 1;

    SessionExpired(String message, boolean maybeApplied) {
      super(ErrorReason.SESSION_EXPIRED, message, maybeApplied, null);
    }
  }

  /**
   * The node gave up the state that a scan with {@link ScanOptions#snapshot} reads: the scan was
   * too slow, too much was written meanwhile, or the node restarted. Begin the scan again. Within
   * {@link KvClient#read} and {@link KvClient#transact} it ends a run, and the function runs again.
   */
  public static final class ViewExpired extends KvException {
    private static final long serialVersionUID = 1;

    ViewExpired(String message) {
      super(ErrorReason.VIEW_EXPIRED, message, false, null);
    }
  }

  /**
   * Changes that a watch needs are not kept any more: its token was too old, or its reader too
   * slow. Drop what was built from it, and watch anew {@link WatchOptions#withScan with a scan}.
   */
  public static final class HistoryLost extends KvException {
    private static final long serialVersionUID = 1;

    HistoryLost(String message) {
      super(ErrorReason.HISTORY_LOST, message, false, null);
    }
  }

  /**
   * Authentication failed, in either direction, or the user lacks a permission. Fix the credentials
   * or the roles; a retry does not help.
   */
  public static final class AccessDenied extends KvException {
    private static final long serialVersionUID = 1;

    AccessDenied(ErrorReason reason, String message, boolean maybeApplied) {
      super(reason, message, maybeApplied, null);
    }
  }

  /** A node has damaged data or another fault; operators find more in its status and log. */
  public static final class NodeFault extends KvException {
    private static final long serialVersionUID = 1;

    NodeFault(ErrorReason reason, String message, boolean maybeApplied) {
      super(reason, message, maybeApplied, null);
    }
  }

  /** A transaction changed nothing, because it no longer had a lock that it asked for. */
  public static final class LockLost extends KvException {
    private static final long serialVersionUID = 1;

    LockLost(KvLock lock) {
      super(ErrorReason.LOCK_LOST, "the " + lock + " is not held any more", false, null);
    }
  }

  /** The calling thread was interrupted while it waited; its interrupt flag is set again. */
  public static final class Interrupted extends KvException {
    private static final long serialVersionUID = 1;

    Interrupted(boolean maybeApplied, InterruptedException cause) {
      super(
          ErrorReason.INTERRUPTED,
          "the thread was interrupted while it waited",
          maybeApplied,
          cause);
    }
  }

  /** The client, or the watch, was closed before the call ended. */
  public static final class Closed extends KvException {
    private static final long serialVersionUID = 1;

    Closed(boolean maybeApplied) {
      super(ErrorReason.CLOSED, "the client is closed", maybeApplied, null);
    }

    Closed(String message) {
      super(ErrorReason.CLOSED, message, false, null);
    }
  }

  /** The exception for an error of a node (or of the way to it). */
  static KvException of(ErrorDetail detail, boolean maybeApplied) {
    ErrorReason reason = reason(detail.getReason());

    String message = detail.getMessage().isEmpty() ? reason.toString() : detail.getMessage();
    return switch (reason) {
      case INVALID_ARGUMENT, KEY_TOO_LARGE, VALUE_TOO_LARGE, BATCH_TOO_LARGE, UNSUPPORTED ->
          new InvalidRequest(reason, message, detail.getField(), maybeApplied);
      // The shard gives all attempts of a write this outcome.
      case NOT_A_NUMBER, COUNTER_OVERFLOW ->
          new InvalidRequest(reason, message, detail.getField(), false);
      case BOUND_EXCEEDED -> new BoundExceeded(message, detail.getKey());
      case NOT_LEADER,
          NO_LEADER,
          STALE_EPOCH,
          SHARD_NOT_FOUND,
          UNAVAILABLE,
          SHUTTING_DOWN,
          TOO_MANY_HOPS,
          TOO_STALE ->
          new Unavailable(reason, message, maybeApplied);
      case UNAUTHENTICATED, PERMISSION_DENIED -> new AccessDenied(reason, message, maybeApplied);
      case VIEW_EXPIRED -> new ViewExpired(message);
      case HISTORY_LOST -> new HistoryLost(message);
      case OVERLOADED, RATE_LIMITED, DISK_FULL, CONFLICT ->
          new Overloaded(reason, message, maybeApplied);
      case SESSION_EXPIRED -> new SessionExpired(message, maybeApplied);
      case DEADLINE_EXCEEDED -> new DeadlineExceeded(message, maybeApplied, null);
      case DATA_CORRUPT, INTERNAL -> new NodeFault(reason, message, maybeApplied);
      case CLOSED, INTERRUPTED, LOCK_LOST ->
          throw new IllegalStateException("not a reason of a node");
    };
  }

  private static ErrorReason reason(Reason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT -> ErrorReason.INVALID_ARGUMENT;
      case KEY_TOO_LARGE -> ErrorReason.KEY_TOO_LARGE;
      case VALUE_TOO_LARGE -> ErrorReason.VALUE_TOO_LARGE;
      case BATCH_TOO_LARGE -> ErrorReason.BATCH_TOO_LARGE;
      case NOT_LEADER -> ErrorReason.NOT_LEADER;
      case NO_LEADER -> ErrorReason.NO_LEADER;
      case STALE_EPOCH -> ErrorReason.STALE_EPOCH;
      case SHARD_NOT_FOUND -> ErrorReason.SHARD_NOT_FOUND;
      case OVERLOADED -> ErrorReason.OVERLOADED;
      case DISK_FULL -> ErrorReason.DISK_FULL;
      case SESSION_EXPIRED -> ErrorReason.SESSION_EXPIRED;
      case DEADLINE_EXCEEDED -> ErrorReason.DEADLINE_EXCEEDED;
      case UNAVAILABLE -> ErrorReason.UNAVAILABLE;
      case SHUTTING_DOWN -> ErrorReason.SHUTTING_DOWN;
      case DATA_CORRUPT -> ErrorReason.DATA_CORRUPT;
      case TOO_MANY_HOPS -> ErrorReason.TOO_MANY_HOPS;
      case TOO_STALE -> ErrorReason.TOO_STALE;
      case VIEW_EXPIRED -> ErrorReason.VIEW_EXPIRED;
      case HISTORY_LOST -> ErrorReason.HISTORY_LOST;
      case UNAUTHENTICATED -> ErrorReason.UNAUTHENTICATED;
      case PERMISSION_DENIED -> ErrorReason.PERMISSION_DENIED;
      case NOT_A_NUMBER -> ErrorReason.NOT_A_NUMBER;
      case COUNTER_OVERFLOW -> ErrorReason.COUNTER_OVERFLOW;
      case BOUND_EXCEEDED -> ErrorReason.BOUND_EXCEEDED;
      case UNSUPPORTED -> ErrorReason.UNSUPPORTED;
      case RATE_LIMITED -> ErrorReason.RATE_LIMITED;
      case CONFLICT -> ErrorReason.CONFLICT;
      // A newer node may know reasons that this client does not.
      case INTERNAL, REASON_UNSPECIFIED, UNRECOGNIZED -> ErrorReason.INTERNAL;
    };
  }
}
