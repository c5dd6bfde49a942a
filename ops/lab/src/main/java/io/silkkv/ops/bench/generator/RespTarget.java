package io.silkkv.ops.bench.generator;

import io.silkkv.node.config.NodeAddress;
import io.silkkv.ops.bench.load.EntrySink;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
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
  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] SET = "SET".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] GET = "GET".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DEL = "DEL".getBytes(StandardCharsets.US_ASCII);

  private record Call(List<byte[]> words, CompletableFuture<byte @Nullable []> reply) {}

  // The load's calls in flight bound both.
  private final BlockingQueue<Call> unsent = new LinkedBlockingQueue<>();
  private final BlockingQueue<Call> unanswered = new LinkedBlockingQueue<>();

  private final String endpoint;
  private final Duration deadline;
  private final Socket socket;
  private final ExecutorService threads = Executors.newFixedThreadPool(2);

  RespTarget(String endpoint, Duration deadline) throws IOException {
    this.endpoint = endpoint;
    this.deadline = deadline;
    NodeAddress address = NodeAddress.parse(endpoint);
    socket = new Socket(address.host(), address.port());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) deadline.toMillis());
    OutputStream out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    serve(unsent, call -> send(call, out));
    serve(unanswered, call -> receive(call, in));
  }

  private interface Step {
    void take(Call call) throws IOException;
  }

  private void serve(BlockingQueue<Call> calls, Step step) {
    var unused =
        threads.submit(
            () -> {
              while (true) {
                Call call = calls.take();
                try {
                  step.take(call);
                } catch (IOException e) {
                  // A late reply would be taken for that of the next call.
                  socket.close();
                  call.reply().completeExceptionally(e);
                }
              }
            });
  }

  private void send(Call call, OutputStream out) throws IOException {
    unanswered.add(call);
    out.write(header('*', call.words().size()));
    for (byte[] word : call.words()) {
      out.write(header('$', word.length));
      out.write(word);
      out.write('\r');
      out.write('\n');
    }
    if (unsent.isEmpty()) {
      out.flush();
    }
  }

  private static byte[] header(char kind, int count) {
    return (kind + Integer.toString(count) + "\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  private static void receive(Call call, DataInputStream in) throws IOException {
    byte kind = in.readByte();
    StringBuilder line = new StringBuilder();
    for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
      line.append((char) next);
    }
    in.readFully(new byte[1]);
    if (kind == '-') {
      call.reply().completeExceptionally(new IOException(line.toString()));
    } else if (kind == '$' && line.charAt(0) != '-') {
      byte[] value = new byte[Integer.parseInt(line.toString())];
      in.readFully(value);
      in.readFully(new byte[2]);
      call.reply().complete(value);
    } else {
      call.reply().complete(null);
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
  public CompletableFuture<Void> delete(byte[] key) {
    return call(List.of(DEL, key)).thenAccept(count -> {});
  }

  @Override
  public CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink) {
    throw new UnsupportedOperationException("Redis has no order of keys");
  }

  @Override
  public Optional<String> leader() {
    return Optional.of(endpoint);
  }

  @Override
  public SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>();
    facts.put("client", "RESP2, pipelined on one connection");
    facts.put("client_deadline_ms", String.valueOf(deadline.toMillis()));
    return facts;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
