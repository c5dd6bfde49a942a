package io.silkkv.ops.load;

import io.silkkv.client.KvEntry;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores the records of a load that goes on after a stop. Any key that it had stored may have been
 * deleted, changed or lost since, so it reads each of those, and saves only the puts that would
 * change nothing. The result is that of a load from the first line.
 *
 * <p>{@link #put} is for one thread; reads are answered on the client's threads.
 */
final class ResumedSink implements RecordSink {
  private final RecordSink sink;
  private final Function<byte[], CompletableFuture<Optional<KvEntry>>> cluster;
  private long toCompare;

  /** False once a read has failed, as for a user who may only write. The puts then decide. */
  private volatile boolean mayRead = true;

  /**
   * @param sink must take records without an expiry on any thread
   * @param stored how many records the earlier load had stored
   */
  ResumedSink(
      RecordSink sink,
      Function<byte[], CompletableFuture<Optional<KvEntry>>> cluster,
      long stored) {
    this.sink = sink;
    this.cluster = cluster;
    this.toCompare = stored;
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value, @Nullable Expiry expiry) {
    // A TTL counts from this load.
    if (--toCompare < 0 || expiry != null || !mayRead) {
      return sink.put(key, value, expiry);
    }
    return cluster
        .apply(key)
        .exceptionally(_ -> {
          mayRead = false;
          return Optional.empty();
        })
        .thenCompose(found ->
            found.filter(entry -> holds(entry, value)).isPresent()
                ? CompletableFuture.completedFuture(null)
                : sink.put(key, value, null));
  }

  private static boolean holds(KvEntry entry, byte[] value) {
    return entry.timeLeft().isEmpty() && Arrays.equals(entry.value(), value);
  }
}
