package io.silkkv.client;

import org.jspecify.annotations.Nullable;

/**
 * Learns of each call, for metrics and traces; a scan is one call per page. Requests that the
 * client refuses as invalid are not calls. Must be thread-safe. The package {@code
 * io.silkkv.client.micrometer} has listeners for Micrometer.
 */
@FunctionalInterface
public interface CallListener {
  /**
   * Runs on the thread that makes the call.
   *
   * @param operation one of a few fixed names, such as {@code get} or {@code put}
   */
  Call started(String operation);

  /** A call that has started. */
  @FunctionalInterface
  interface Call {
    /**
     * Runs once, before the application has the outcome, and never on the client's I/O thread.
     *
     * @param retries how often the call was sent again
     * @param failure a {@link KvException}, or a {@link java.util.concurrent.CancellationException}
     *     when the application gave the call up; null when it succeeded
     */
    void ended(int retries, @Nullable Throwable failure);
  }

  /** A listener that tells this one, and another. */
  default CallListener and(CallListener other) {
    return operation -> {
      Call first = started(operation);
      Call second = other.started(operation);
      return (retries, failure) -> {
        second.ended(retries, failure);
        first.ended(retries, failure);
      };
    };
  }
}
