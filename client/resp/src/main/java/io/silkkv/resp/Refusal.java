package io.silkkv.resp;

import io.silkkv.client.KvException;
import io.silkkv.router.Limits;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command ends with an error and has changed nothing. Clients match Redis' texts, so keep them.
 */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(Refusal.class);

  /** The text begins with the error's code. */
  Refusal(String text) {
    super(text, null, false, false);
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
            + " keys: split it");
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
