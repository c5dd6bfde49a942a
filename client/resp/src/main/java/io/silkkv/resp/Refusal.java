package io.silkkv.resp;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvException;
import io.silkkv.router.Limits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error of a command that has changed nothing. Clients match Redis' texts, so keep them. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(Refusal.class);

  private enum Kind {
    OTHER,
    /** The command would work with fewer keys. */
    TOO_LARGE,
    /** See {@link #ownLimit}. */
    OWN_LIMIT,
    /** The command would work later. */
    BUSY
  }

  private final Kind kind;

  /** The text begins with the error's code. */
  Refusal(String text) {
    this(text, Kind.OTHER);
  }

  private Refusal(String text, Kind kind) {
    super(text, null, false, false);
    this.kind = kind;
  }

  /**
   * Refuses a command that Redis would run. Scripts and transactions do not expect that, so the one
   * around the command must write nothing.
   */
  static Refusal ownLimit(String text) {
    return new Refusal(text, Kind.OWN_LIMIT);
  }

  boolean isOwnLimit() {
    return kind == Kind.OWN_LIMIT;
  }

  /** The text without the code {@code ERR}. */
  String reason() {
    return String.valueOf(getMessage()).replaceFirst("^ERR ", "");
  }

  static Refusal syntax() {
    return new Refusal("ERR syntax error");
  }

  static Refusal wrongType() {
    return new Refusal("WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  static Refusal arity(String command) {
    return new Refusal("ERR wrong number of arguments for '" + command + "' command");
  }

  static Refusal replyTooLarge() {
    return new Refusal(
        "ERR the reply would exceed "
            + Reply.MAX_BYTES
            + " bytes: ask for less at a time, or use SCAN");
  }

  static Refusal noVersions() {
    return new Refusal(
        "ERR this command needs key versions: use a cluster with engine.key-versions=true");
  }

  static Refusal tooManyKeys() {
    return new Refusal(
        "ERR a command or transaction may have at most "
            + Limits.TRANSACTION_KEYS
            + " keys: split it",
        Kind.TOO_LARGE);
  }

  static Refusal tooMuchToRead(long limit) {
    return new Refusal(
        "ERR the values of the command's keys exceed "
            + limit
            + " bytes: name fewer keys at a time",
        Kind.TOO_LARGE);
  }

  static Refusal tooMuchToWrite() {
    return new Refusal(
        "ERR a command or transaction may write at most "
            + Limits.TRANSACTION_BYTES
            + " bytes: split it");
  }

  static Refusal tooMuchWork() {
    return new Refusal(
        "ERR the command or transaction would compute for several seconds: split it");
  }

  static Refusal busy() {
    return new Refusal(
        "TRYAGAIN too many long commands are waiting, and this one was not run", Kind.BUSY);
  }

  static Refusal noDatabase() {
    return new Refusal("ERR the last SELECT was refused: select a database that exists, such as 0");
  }

  /** Whether a failure is due to the number or the total size of the keys. */
  static boolean isTooLarge(Throwable failure) {
    return (cause(failure) instanceof Refusal refusal && refusal.kind == Kind.TOO_LARGE)
        || has(failure, ErrorReason.BATCH_TOO_LARGE);
  }

  /** Whether the gateway or the cluster had no capacity for a round, which may pass. */
  static boolean isOverload(Throwable failure) {
    return (cause(failure) instanceof Refusal refusal && refusal.kind == Kind.BUSY)
        || has(failure, ErrorReason.OVERLOADED);
  }

  /** Whether the cluster has changed nothing, for this reason. */
  static boolean has(Throwable failure, ErrorReason reason) {
    return cause(failure) instanceof KvException call
        && call.reason() == reason
        && !call.maybeApplied();
  }

  /** Whether a call has failed because another cluster answers in place of the gateway's. */
  static boolean isClusterGone(Throwable failure) {
    Throwable call = cause(failure);
    return Stream.of(call, call.getCause())
        .anyMatch(each ->
            each instanceof KvException.InvalidRequest refused
                && "clusterId".equals(refused.field()));
  }

  /** Completes with false instead of failing if the user lacks the permission for a call. */
  static CompletableFuture<Boolean> ifPermitted(CompletableFuture<?> call) {
    return call.thenApply(done -> true)
        .exceptionallyCompose(failure ->
            has(failure, ErrorReason.PERMISSION_DENIED)
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  /** The reply for any failure. Only {@code UNKNOWN} leaves open whether data has changed. */
  static Reply replyTo(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof Refusal) {
      return Reply.error(String.valueOf(cause.getMessage()));
    } else if (cause instanceof KvException call) {
      return Reply.error(code(call) + Bytes.utf8(String.valueOf(call.getMessage())));
    }
    LOG.error("A command failed", cause);
    return Reply.error("UNKNOWN the gateway has a fault, see its log");
  }

  /** The reply to a deletion whose later piece has ended with an error. */
  static Reply partlyDeleted(Reply error) {
    String text = ((Reply.Line) error).text();
    return text.startsWith("UNKNOWN")
        ? error
        : Reply.error("UNKNOWN only some keys were deleted: " + text);
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  private static String code(KvException failure) {
    if (failure.maybeApplied()) {
      return "UNKNOWN the write may have been applied: ";
    }
    return switch (failure.reason()) {
      case UNAUTHENTICATED -> "NOAUTH ";
      case PERMISSION_DENIED -> "NOPERM ";
      case DEADLINE_EXCEEDED, OVERLOADED, RATE_LIMITED, CONFLICT, CLOSED -> "TRYAGAIN ";
      default -> "ERR ";
    };
  }
}
