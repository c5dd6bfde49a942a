package io.silkkv.ops.restore;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvException;
import io.silkkv.client.WriteResult;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.ingest.Ingester;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Puts sorted keys through the log, many in one write. That is for keys with a TTL, because only a
 * shard's log knows its time, and for keys that must not replace others. Not thread-safe.
 */
final class BatchWriter {
  /** Half of what a leader packs into one log entry. */
  private static final int BATCH_BYTES = 128 << 10;

  private static final int BYTES_IN_FLIGHT = 1 << 20;

  /** What a key takes of the heap beside its bytes, about. */
  private static final int ITEM_BYTES = 64;

  private final AsyncKvClient client;
  private final boolean ifAbsent;
  private final Queue<Sent> inFlight = new ArrayDeque<>();
  private List<Put> open = new ArrayList<>();
  private long openBytes;
  private long bytesInFlight;
  private Ingester.Totals applied = Ingester.Totals.NONE;

  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  private record Put(byte[] key, byte[] value, long millisLeft) {
    int bytes() {
      return key.length + value.length;
    }
  }

  private record Sent(List<Put> puts, long bytes, CompletableFuture<WriteResult> result) {
    long heapBytes() {
      return bytes + (long) ITEM_BYTES * puts.size();
    }
  }

  /**
   * @param ifAbsent whether keys that exist stay as they are
   */
  BatchWriter(AsyncKvClient client, boolean ifAbsent) {
    this.client = client;
    this.ifAbsent = ifAbsent;
  }

  /**
   * @param millisLeft from now, or {@link KeySink#PERMANENT}
   */
  void add(Slice key, Slice value, long millisLeft) throws InterruptedException {
    Put put = new Put(key.toByteArray(), value.toByteArray(), millisLeft);
    if (openBytes + put.bytes() > BATCH_BYTES) {
      sendOpen();
      awaitAtMost(BYTES_IN_FLIGHT);
    }
    open.add(put);
    openBytes += ITEM_BYTES + put.bytes();
  }

  /** Returns what was applied, once all is acknowledged. */
  Ingester.Totals finish() throws InterruptedException {
    sendOpen();
    awaitAtMost(0);
    return applied;
  }

  private void sendOpen() {
    send(open);
    open = new ArrayList<>();
    openBytes = 0;
  }

  private void send(List<Put> puts) {
    if (puts.isEmpty()) {
      return;
    }
    KvBatch batch = KvBatch.create();
    for (Put put : puts) {
      if (ifAbsent) {
        batch.ifAbsent(put.key());
      }
      if (put.millisLeft() == KeySink.PERMANENT) {
        batch.put(put.key(), put.value());
      } else {
        batch.put(put.key(), put.value(), Duration.ofMillis(put.millisLeft()));
      }
    }
    Sent sent = new Sent(puts, puts.stream().mapToLong(Put::bytes).sum(), client.write(batch));
    inFlight.add(sent);
    bytesInFlight += sent.heapBytes();
  }

  /** A batch that exceeds a lowered limit or finds an existing key goes again in halves. */
  private void awaitAtMost(long bytes) throws InterruptedException {
    while (bytesInFlight > bytes) {
      Sent oldest = inFlight.remove();
      bytesInFlight -= oldest.heapBytes();
      List<Put> puts = oldest.puts();
      if (isApplied(oldest)) {
        applied = applied.plus(new Ingester.Totals(puts.size(), oldest.bytes(), 0));
      } else if (puts.size() > 1) {
        send(puts.subList(0, puts.size() / 2));
        send(puts.subList(puts.size() / 2, puts.size()));
      }
    }
  }

  private static boolean isApplied(Sent sent) throws InterruptedException {
    try {
      return sent.result().get().applied();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof KvException failure)) {
        throw new IllegalStateException(e);
      }
      if (sent.puts().size() > 1 && failure.reason() == ErrorReason.BATCH_TOO_LARGE) {
        return false;
      }
      throw failure;
    }
  }
}
