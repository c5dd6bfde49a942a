package io.silkkv.node.observe.diagnosis;

import io.grpc.Channel;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.observe.diagnosis.Inquiry.Answer;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Recording;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Asks nodes of any release for their recordings, for one {@link Inquiry}. Thread-safe. */
public final class RecordingClient implements Inquiry.Source {
  private final Function<String, Channel> channels;
  private final Duration deadline;
  private final InstantSource clock;

  /** By node: how far this clock is ahead of the node's, in milliseconds. */
  private final Map<String, CompletableFuture<Long>> offsets = new ConcurrentHashMap<>();

  /**
   * @param channels by node id
   * @param deadline of each call
   */
  public RecordingClient(
      Function<String, Channel> channels, Duration deadline, InstantSource clock) {
    this.channels = channels;
    this.deadline = deadline;
    this.clock = clock;
  }

  @Override
  public CompletableFuture<Answer> recording(String node, GetRecordingRequest request) {
    long askedMillis = clock.millis();
    return offsets
        .computeIfAbsent(node, this::offset)
        .thenCompose(offset ->
            ask(node, later(request, clock.millis() - askedMillis))
                .thenApply(found -> new Answer(found, found.getNowMillis() + offset)));
  }

  private static GetRecordingRequest later(GetRecordingRequest request, long millis) {
    return request.toBuilder()
        .setFromMillisAgo(request.getFromMillisAgo() + millis)
        .setToMillisAgo(request.getToMillisAgo() + millis)
        .build();
  }

  /** From the second of two empty calls: the first also connects and loads classes. */
  private CompletableFuture<Long> offset(String node) {
    GetRecordingRequest nothing = GetRecordingRequest.getDefaultInstance();
    return ask(node, nothing)
        .thenCompose(first -> {
          long sent = clock.millis();
          return ask(node, nothing)
              .thenApply(second -> (sent + clock.millis()) / 2 - second.getNowMillis());
        });
  }

  private CompletableFuture<Recording> ask(String node, GetRecordingRequest request) {
    return call(node, DiagnosticsGrpc::newStub, (stub, out) -> stub.getRecording(request, out));
  }

  private <S extends AbstractStub<S>, R> CompletableFuture<R> call(
      String node, Function<Channel, S> service, BiConsumer<S, StreamObserver<R>> method) {
    return PeerClient.call(
        node,
        () ->
            service
                .apply(channels.apply(node))
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS),
        method);
  }
}
