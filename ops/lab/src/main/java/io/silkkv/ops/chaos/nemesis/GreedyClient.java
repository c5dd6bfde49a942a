package io.silkkv.ops.chaos.nemesis;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.Condition;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * A client whose requests are all valid and as large as the limits allow. It sends many at once
 * over several connections, and on half of them never reads a reply. The node may refuse what it
 * likes; that it ends is a finding of the {@link Supervisor}. For one thread.
 *
 * <p>It stores one value. Its other writes have a condition that fails, so they fill no disk.
 */
final class GreedyClient implements AutoCloseable {
  /** Outside of the keys that the workers use. */
  private static final ByteString KEY = ByteString.copyFromUtf8("~greedy");

  /** Nearly the default of limits.batch-bytes. */
  private static final int BATCH_BYTES = 2 << 20;

  private static final int CONNECTIONS = 8;
  private static final int CALLS_PER_STREAM = 4096;
  private static final int CALLS_AT_ONCE = 64;

  // These bound what the client itself holds, and what it adds to the logs.
  private static final int OPEN_CALLS = 1024;
  private static final int LARGE_REQUESTS = 16;
  private static final int WINDOW_BYTES = 64 << 10;

  private final Random random;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Semaphore> openCalls = new ArrayList<>();
  private final Set<ClientCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
  private final Mutation put;
  private final LongAdder answered = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private int largeRequests;

  private GreedyClient(String address, Credentials credentials, Random random) {
    this.random = random;
    byte[] value = new byte[BATCH_BYTES - 2 * (Limits.ITEM_BYTES + KEY.size())];
    random.nextBytes(value);
    this.put =
        Mutation.newBuilder()
            .setPut(Mutation.Put.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(value)))
            .build();
    for (int i = 0; i < CONNECTIONS; i++) {
      channels.add(
          NettyChannelBuilder.forTarget("dns:///" + address, credentials.forChannels())
              .proxyDetector(target -> null)
              .directExecutor()
              .disableRetry()
              .flowControlWindow(WINDOW_BYTES)
              .maxInboundMessageSize(Limits.MESSAGE_BYTES)
              .build());
      openCalls.add(new Semaphore(OPEN_CALLS / CONNECTIONS));
    }
  }

  /** One node has the greedy client for a while; it forwards what it does not lead. */
  static void strike(Scene scene) throws InterruptedException {
    String node = scene.victim();
    Random random = new Random(scene.random().nextLong());
    try (GreedyClient client =
        new GreedyClient(
            scene.cluster().adminAddress(node), scene.cluster().credentials(), random)) {
      KvGrpc.newBlockingStub(client.channels.get(0))
          .withDeadlineAfter(20, TimeUnit.SECONDS)
          .write(WriteRequest.newBuilder().addMutations(client.put).build());
      long end = scene.until(5_000, 12_000);
      while (scene.now() - end < 0) {
        client.burst();
        Scene.sleep(TimeUnit.MILLISECONDS.toNanos(50));
      }
      scene.note(
          node
              + " sent "
              + Plural.of(client.answered.sum(), "message")
              + " and ended "
              + Plural.of(client.failed.sum(), "call")
              + " with an error");
    } catch (StatusRuntimeException e) {
      scene.note("passed over: " + node + " did not store the value: " + e.getMessage());
    }
  }

  private void burst() {
    int connection = random.nextInt(CONNECTIONS);
    StreamCall read = read();
    switch (random.nextInt(3)) {
      case 0 ->
          send(
              connection,
              KvGrpc.getStreamMethod(),
              StreamRequest.newBuilder().addAllCalls(numbered(read)).build());
      case 1 -> {
        for (int i = 0; i < CALLS_AT_ONCE; i++) {
          sendAlone(connection, read);
        }
      }
      default -> {
        if (largeRequests++ < LARGE_REQUESTS) {
          sendAlone(connection, largeRequest());
        }
      }
    }
  }

  /** A few bytes that ask for megabytes. */
  private StreamCall read() {
    StreamCall.Builder call = StreamCall.newBuilder();
    switch (random.nextInt(4)) {
      case 0 -> call.setGet(GetRequest.newBuilder().setKey(KEY));
      case 1 -> call.setBatchGet(batchGet(2));
      case 2 -> call.setBatchGet(batchGet(16));
      default -> call.setScan(ScanRequest.newBuilder().setStart(KEY).setPageBytes(1 << 20));
    }
    return call.build();
  }

  /** The most bytes, or the most items, that a request may have. */
  private StreamCall largeRequest() {
    Condition fails = Condition.newBuilder().setKey(KEY).setAbsent(true).build();
    Mutation delete =
        Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(KEY)).build();
    int items = BATCH_BYTES / (Limits.ITEM_BYTES + KEY.size()) - 1;
    StreamCall.Builder call = StreamCall.newBuilder();
    switch (random.nextInt(4)) {
      case 0 -> call.setBatchGet(batchGet(BATCH_BYTES / KEY.size()));
      case 1 -> call.getWriteBuilder().addConditions(fails).addMutations(put);
      case 2 ->
          call.getWriteBuilder()
              .addConditions(fails)
              .addAllMutations(Collections.nCopies(items, delete));
      default ->
          call.getWriteBuilder()
              .addAllConditions(Collections.nCopies(items, fails))
              .addMutations(delete);
    }
    return call.build();
  }

  private static BatchGetRequest batchGet(int keys) {
    return BatchGetRequest.newBuilder().addAllKeys(Collections.nCopies(keys, KEY)).build();
  }

  private static List<StreamCall> numbered(StreamCall call) {
    return IntStream.range(0, CALLS_PER_STREAM)
        .mapToObj(id -> call.toBuilder().setCallId(id).build())
        .toList();
  }

  private void sendAlone(int connection, StreamCall call) {
    if (call.hasGet()) {
      send(connection, KvGrpc.getGetMethod(), call.getGet());
    } else if (call.hasBatchGet()) {
      send(connection, KvGrpc.getBatchGetMethod(), call.getBatchGet());
    } else if (call.hasScan()) {
      send(connection, KvGrpc.getScanMethod(), call.getScan());
    } else {
      send(connection, KvGrpc.getWriteMethod(), call.getWrite());
    }
  }

  private <Q, R> void send(int connection, MethodDescriptor<Q, R> method, Q request) {
    Semaphore open = openCalls.get(connection);
    if (!open.tryAcquire()) {
      return;
    }
    ClientCall<Q, R> call = channels.get(connection).newCall(method, CallOptions.DEFAULT);
    calls.add(call);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R reply) {
            answered.increment();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            failed.add(status.isOk() ? 0 : 1);
            calls.remove(call);
            open.release();
          }
        },
        new Metadata());
    if (connection % 2 == 0) {
      call.request(Integer.MAX_VALUE);
    }
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void close() {
    // gRPC frees the replies of a call only when they are asked for, even after its end.
    calls.forEach(call -> {
      call.cancel("the strike is over", null);
      call.request(Integer.MAX_VALUE);
    });
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
