package io.silkkv.ops.ingest;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.UploadTableRequest;
import io.silkkv.v1.UploadTableResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends a table to one node, with as many chunks in flight as the node's window holds. */
final class TableUpload {
  private static final int CHUNK_BYTES = 256 << 10;

  /** The sender's own limit: each delivery has an upload for each replica. */
  private static final int MAX_CHUNKS = 32;

  /** A node that answers but takes no byte for so long counts as down. */
  private static final long STALL_MINUTES = 10;

  private final Piece.Table table;
  private final UploadTableRequest.Builder request;
  private final Function<UploadTableRequest, Future<UploadTableResponse>> call;
  private final Deque<Sent> inFlight = new ArrayDeque<>();

  private record Sent(long end, Future<UploadTableResponse> answer) {}

  TableUpload(
      UUID id, Piece.Table table, Function<UploadTableRequest, Future<UploadTableResponse>> call) {
    this.table = table;
    this.request =
        UploadTableRequest.newBuilder().setId(UuidBytes.of(id)).setTable(table.summary());
    this.call = call;
  }

  /**
   * Returns the node's peer id once it has staged the table.
   *
   * @throws StatusRuntimeException when a call fails
   */
  String run() throws IOException, InterruptedException {
    try (FileChannel file = FileChannel.open(table.file())) {
      Deadline stalled = Deadline.after(STALL_MINUTES, TimeUnit.MINUTES);
      long next = 0;
      long received = 0;
      int window = 1;
      while (!stalled.isExpired()) {
        // An empty chunk asks whether the table is staged by now.
        while (inFlight.isEmpty() || (inFlight.size() < window && next < file.size())) {
          next = send(file, next);
        }
        Sent oldest = inFlight.removeFirst();
        UploadTableResponse state = await(oldest);
        if (state.getStaged()) {
          return state.getPeerId();
        }
        if (state.getReceivedBytes() > received) {
          stalled = Deadline.after(STALL_MINUTES, TimeUnit.MINUTES);
        }
        received = state.getReceivedBytes();
        window = Math.max(1, Math.min(MAX_CHUNKS, state.getWindowBytes() / CHUNK_BYTES));
        if (received < oldest.end()) {
          // Its disk is behind, or it has lost the upload. The chunks in flight go the same way.
          for (; !inFlight.isEmpty(); inFlight.removeFirst()) {
            var _ = await(inFlight.getFirst());
          }
          next = received;
          window = 1;
        }
        next = Math.max(next, received);
      }
      throw Status.DEADLINE_EXCEEDED.withDescription("the upload has stalled").asRuntimeException();
    } finally {
      inFlight.forEach(sent -> sent.answer().cancel(true));
    }
  }

  private long send(FileChannel file, long offset) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    long end = offset + Math.max(0, file.read(chunk, offset));
    request.setOffset(offset).setChunk(UnsafeByteOperations.unsafeWrap(chunk.flip()));
    inFlight.add(new Sent(end, call.apply(request.build())));
    return end;
  }

  private static UploadTableResponse await(Sent sent) throws InterruptedException {
    try {
      return sent.answer().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StatusRuntimeException failure
          ? failure
          : Status.fromThrowable(e).asRuntimeException();
    }
  }
}
