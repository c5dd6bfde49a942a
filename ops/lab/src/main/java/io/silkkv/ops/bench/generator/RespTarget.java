package io.silkkv.ops.bench.generator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Redis or the gateway, with all commands pipelined on one connection, as Lettuce does by default.
 * One thread sends and one receives. It does not connect again, so after a fault all calls fail.
 */
final class RespTarget implements ClusterTarget {
  private static final byte[] SET = "SET".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] GET = "GET".getBytes(StandardCharsets.US_ASCII);

  private record Call(List<byte[]> words, CompletableFuture<byte @Nullable []> reply) {}

  // The load's calls in flight bound both.
  private final BlockingQueue<Call> unsent = new LinkedBlockingQueue<>();
  private final BlockingQueue<Call> unanswered = new LinkedBlockingQueue<>();

  private final String endpoint;
  private final RespConnection connection;
  private final ExecutorService threads = Executors.newFixedThreadPool(2);

  RespTarget(String endpoint, Duration deadline) throws IOException {
    this.endpoint = endpoint;
    connection = new RespConnection(endpoint, deadline);
    serve(unsent, this::send);
    serve(unanswered, this::receive);
  }

  private interface Step {
    void take(Call call) throws IOException;
  }

  private void serve(BlockingQueue<Call> calls, Step step) {
    var _ =
        threads.submit(() -> {
          while (true) {
            Call call = calls.take();
            try {
              step.take(call);
            } catch (IOException e) {
              // A late reply would be taken for that of the next call.
              connection.close();
              call.reply().completeExceptionally(e);
            }
          }
        });
  }

  private void send(Call call) throws IOException {
    unanswered.add(call);
    connection.send(call.words());
    if (unsent.isEmpty()) {
      connection.flush();
    }
  }

  private void receive(Call call) throws IOException {
    Object reply = connection.receive();
    if (reply instanceof RespConnection.Refusal refusal) {
      call.reply().completeExceptionally(new IOException(refusal.message()));
    } else {
      call.reply().complete(reply instanceof byte[] value ? value : null);
    }
  }

  private CompletableFuture<byte @Nullable []> call(List<byte[]> words) {
    Call call = new Call(words, new CompletableFuture<>());
    unsent.add(call);
    return call.reply();
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return call(List.of(SET, key, value)).thenAccept(ok -> {});
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return call(List.of(GET, key));
  }

  @Override
  public Optional<String> leader() {
    return Optional.of(endpoint);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      connection.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
