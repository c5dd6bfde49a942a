package io.silkkv.node.serve.ingest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.shard.StagedTables;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.Reason;
import io.silkkv.v1.UploadTableResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * The tables that are arriving. Each has a thread, because the I/O scheduler makes it wait, and
 * holds a window of chunks, so that a long round trip does not limit its speed. Thread-safe.
 */
final class Uploads implements AutoCloseable {
  private static final int UPLOADS_MAX = 8;
  private static final int CHUNK_BYTES_MAX = 1 << 20;
  private static final int WAITING_CHUNKS_MAX = 64;

  /** All windows together take a sixteenth of the heap at most. */
  private static final int WINDOW_BYTES =
      (int) Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 16 / UPLOADS_MAX);

  private static final long IDLE_SECONDS = 30;

  /** A call is answered by then, so that the sender can tell a paced node from a dead one. */
  private static final long ANSWER_SECONDS = 2;

  private record Name(UUID id, TableSummary table) {}

  private final StagedTables staged;
  private final Limits limits;
  private final ControlLoop loop;
  private final ExecutorService threads;

  /** A failed one stays until its sender is told, or its place is needed. */
  @GuardedBy("this")
  private final Map<Name, Arrival> arriving = new HashMap<>();

  Uploads(StagedTables staged, Limits limits, ControlLoop loop) {
    this.staged = staged;
    this.limits = limits;
    this.loop = loop;
    this.threads = loop.platform().pool("silkkv-ingest", UPLOADS_MAX, UPLOADS_MAX);
  }

  /** Takes a chunk if it lies in the window, and tells how far the table has come. */
  CompletableFuture<UploadTableResponse.Builder> receive(
      UUID id, TableSummary table, long offset, ByteString chunk) {
    if (chunk.size() > CHUNK_BYTES_MAX || offset < 0 || chunk.size() > table.bytes() - offset) {
      throw new IllegalArgumentException(
          "a chunk must lie within the SST file, and have " + CHUNK_BYTES_MAX + " bytes at most");
    }
    Name name = new Name(id, table);
    Arrival arrival = arrival(name);
    CompletableFuture<Boolean> answer = arrival.offer(offset, chunk).copy();
    if (!answer.isDone()) {
      loop.after(Duration.ofSeconds(ANSWER_SECONDS), () -> answer.complete(false));
    }
    return answer
        .whenComplete((done, failure) -> {
          if (failure != null || done) {
            forget(name, arrival);
          }
        })
        .thenApply(done ->
            UploadTableResponse.newBuilder()
                .setStaged(done)
                .setWindowBytes(WINDOW_BYTES)
                .setReceivedBytes(arrival.received()));
  }

  private synchronized Arrival arrival(Name name) {
    Arrival known = arriving.get(name);
    if (known != null) {
      return known;
    }
    if (arriving.size() == UPLOADS_MAX
        && !arriving.values().removeIf(other -> other.end.isDone())) {
      throw KvErrors.toStatus(
          KvErrors.overloaded("the node receives " + UPLOADS_MAX + " SST files already"));
    }
    Arrival arrival = new Arrival(name);
    threads.execute(arrival);
    arriving.put(name, arrival);
    return arrival;
  }

  private synchronized void forget(Name name, Arrival arrival) {
    arriving.remove(name, arrival);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    Threads.awaitEnd(threads);
  }

  /**
   * @param taken completes with false when it has left the window
   */
  private record Chunk(ByteString bytes, CompletableFuture<Boolean> taken) {}

  private final class Arrival implements Runnable {
    private final Name name;

    /** By offset. They do not overlap. */
    @GuardedBy("this")
    private final NavigableMap<Long, Chunk> waiting = new TreeMap<>();

    /** Completes with true when the table is staged. */
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @GuardedBy("this")
    private long received;

    /** Where the window begins. */
    @GuardedBy("this")
    private long taken;

    /** Complete while the first chunk of the window is there. Only the writer waits for it. */
    @GuardedBy("this")
    private CompletableFuture<Void> nextChunk = new CompletableFuture<>();

    Arrival(Name name) {
      this.name = name;
    }

    /** Completes when it is worth calling again, with whether the table is staged. */
    synchronized CompletableFuture<Boolean> offer(long offset, ByteString chunk) {
      if (fits(offset, chunk.size())) {
        waiting.put(offset, new Chunk(chunk, new CompletableFuture<>()));
        for (Chunk next = waiting.get(received); next != null; next = waiting.get(received)) {
          received += next.bytes().size();
        }
        if (taken < received) {
          nextChunk.complete(null);
        }
      }
      if (received == name.table().bytes()) {
        return end;
      }
      Chunk awaited = waiting.getOrDefault(offset, waiting.get(taken));
      return end.applyToEither(
          awaited == null ? CompletableFuture.completedFuture(false) : awaited.taken(),
          done -> done);
    }

    @GuardedBy("this")
    private boolean fits(long offset, int bytes) {
      Map.Entry<Long, Chunk> before = waiting.lowerEntry(offset + bytes);
      return bytes > 0
          && offset >= received
          && (before == null || before.getKey() + before.getValue().bytes().size() <= offset)
          && (offset == taken
              || (offset + bytes - taken <= WINDOW_BYTES && waiting.size() < WAITING_CHUNKS_MAX));
    }

    private Chunk next() throws InterruptedException {
      try {
        loop.platform().await(nextChunk(), Duration.ofSeconds(IDLE_SECONDS));
        return take();
      } catch (ExecutionException | TimeoutException e) {
        throw KvErrors.toStatus(
            KvErrors.refused(Reason.SESSION_EXPIRED, "no chunk came for " + IDLE_SECONDS + " s"));
      }
    }

    private synchronized Future<Void> nextChunk() {
      return nextChunk;
    }

    private synchronized Chunk take() {
      Chunk chunk = Objects.requireNonNull(waiting.remove(taken));
      taken += chunk.bytes().size();
      if (taken == received) {
        nextChunk = new CompletableFuture<>();
      }
      return chunk;
    }

    synchronized long received() {
      return received;
    }

    @Override
    public void run() {
      try {
        if (!staged.has(name.id(), name.table())) {
          store();
        }
        end.complete(true);
        forget(name, this);
      } catch (IOException | RuntimeException | InterruptedException e) {
        end.completeExceptionally(threads.isShutdown() ? new RejectedExecutionException(e) : e);
      }
    }

    private void store() throws IOException, InterruptedException {
      try (StagedTables.Upload file = staged.begin(name.id(), name.table(), limits)) {
        for (long written = 0; written < name.table().bytes(); ) {
          Chunk chunk = next();
          chunk.taken().complete(false);
          file.write(chunk.bytes().asReadOnlyByteBuffer());
          written += chunk.bytes().size();
        }
        file.finish();
      }
    }
  }
}
