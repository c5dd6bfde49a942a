package io.silkkv.node.boot.warmup;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.net.transport.Dialer;
import io.silkkv.router.Shard;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The load of the warm-up: calls as the SDK sends them: alone and packed, small and large, and
 * changes of the leader. For one thread.
 */
final class WarmUpLoad implements AutoCloseable {
  /** Each entry runs on two replicas, so this takes hot code past the JIT's thresholds. */
  private static final int MESSAGES = 4_000;

  /**
   * One message in so many is background: code that never saw one is compiled anew at the first.
   */
  private static final int BACKGROUND_PART = 65;

  /** Too few for the JIT: they link and initialize. They come early, in case time runs out. */
  private static final int TRANSFERS = 6;

  private static final int MESSAGES_PER_LEADER = 32;

  private static final int KEYS = 512;
  private static final int PACKED = 16;
  private static final int SMALL_BYTES = 1 << 10;
  private static final int LARGE_BYTES = 16 << 10;
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int RETRY_MILLIS = 20;
  private static final ByteString CLIENT = ByteString.copyFromUtf8("silkkv's warm-up");

  private final WarmUpCluster cluster;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<StreamObserver<StreamRequest>> streams = new ArrayList<>();

  /** Holds the replies to one message, and late ones to those before. */
  private final BlockingQueue<StreamReply> replies = new ArrayBlockingQueue<>(16 * PACKED);

  private final RandomGenerator random = new SplittableRandom(0);
  private int leader;
  private long lastCall;
  private long lastWrite;
  private int answered;

  /**
   * How far a warm-up came.
   *
   * @param calls that succeeded
   * @param percent of all its messages
   */
  record Progress(int calls, int percent) {
    static final Progress NONE = new Progress(0, 0);
  }

  private WarmUpLoad(WarmUpCluster cluster) {
    this.cluster = cluster;
  }

  static Progress run(WarmUpCluster cluster, BooleanSupplier over) throws InterruptedException {
    try (WarmUpLoad load = new WarmUpLoad(cluster)) {
      cluster.addresses().forEach(load::connect);

      int message = 0;
      for (; message < MESSAGES && !over.getAsBoolean(); message++) {

        if (message % MESSAGES_PER_LEADER == 1 && message < TRANSFERS * MESSAGES_PER_LEADER) {
          load.transferDuring(message, over);
        }
        load.send(load.message(message));
      }
      return new Progress(load.answered, 100 * message / MESSAGES);
    }
  }

  private void connect(String address) {
    ManagedChannel channel = Dialer.to(address, NodeTls.OFF.credentials()).directExecutor().build();
    channels.add(channel);
    streams.add(KvGrpc.newStub(channel).stream(new Replies(replies)));
  }

  private StreamRequest message(int number) {
    boolean put = number % 2 == 0;
    int kind = number / 2 % 8;
    long acknowledged = lastWrite + 1;
    StreamRequest.Builder message = StreamRequest.newBuilder();
    for (int i = 0; i < (kind == 0 ? PACKED : 1); i++) {
      ByteString key = ByteString.copyFromUtf8("key" + random.nextInt(KEYS));
      Shard shard = cluster.map().find(key);
      RequestHeader.Builder sent =
          RequestHeader.newBuilder()
              .setShardId(shard.shardId())
              .setEpoch(shard.epoch().toProto())
              .setTimeoutMillis(TIMEOUT_MILLIS)
              .setBackground(number % BACKGROUND_PART == 0);
      StreamCall.Builder call = message.addCallsBuilder().setCallId(++lastCall);
      if (put) {
        call.setWrite(put(key, kind > 5 ? LARGE_BYTES : SMALL_BYTES, acknowledged).setHeader(sent));
      } else {
        call.setGet(GetRequest.newBuilder().setHeader(sent).setKey(key));
      }
    }
    return message.build();
  }

  private WriteRequest.Builder put(ByteString key, int bytes, long acknowledged) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return WriteRequest.newBuilder()
        .setSession(
            Session.newBuilder()
                .setClientId(CLIENT)
                .setSequence(++lastWrite)
                .setAcknowledgedBelow(acknowledged))
        .addMutations(
            Mutation.newBuilder()
                .setPut(
                    Mutation.Put.newBuilder().setKey(key).setValue(ByteString.copyFrom(value))));
  }

  /** Puts and gets meet a change of leader, as they do in a failover. */
  private void transferDuring(int number, BooleanSupplier over) throws InterruptedException {
    int next = (leader + 1) % streams.size();
    CompletableFuture<Void> transfers = cluster.swapLeaders();
    for (int i = 0; !transfers.isDone() && !over.getAsBoolean(); i++) {
      send(message(number + i));
    }
    if (!transfers.isCompletedExceptionally()) {
      leader = next;
    }
  }

  /** After any error it tries the next node, which may lead. */
  private void send(StreamRequest message) throws InterruptedException {
    replies.clear();
    streams.get(leader).onNext(message);
    for (int i = 0; i < message.getCallsCount(); i++) {
      StreamReply reply = replies.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      if (reply == null || reply.hasError()) {

        leader = (leader + 1) % streams.size();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        return;
      }
      answered++;
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  /** A stream that ends shows as replies that do not come. */
  private record Replies(Queue<StreamReply> replies) implements StreamObserver<StreamResponse> {
    @Override
    public void onNext(StreamResponse response) {
      response.getRepliesList().forEach(replies::offer);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
