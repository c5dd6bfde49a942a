package io.silkkv.client.micrometer;

import io.silkkv.client.KvException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The values of the tag {@code outcome}. */
final class Outcome {
  private Outcome() {}

  static String of(@Nullable Throwable failure) {
    if (failure instanceof KvException known) {
      return known.reason().name();
    }
    return failure == null
        ? "OK"
        : failure instanceof CancellationException ? "CANCELLED" : "INTERNAL";
  }
}
