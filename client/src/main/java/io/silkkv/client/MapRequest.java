package io.silkkv.client;

import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.router.KvErrors;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.util.concurrent.TimeUnit;

/**
 * One request for the shard map. A slow link adds its time to the timeout. Confined to the I/O
 * thread.
 */
final class MapRequest implements StreamObserver<GetShardMapResponse> {
  /** How long a node has to answer. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The timeout is counted in steps, so that a stall of the I/O thread costs the node only one. In
   * a new JVM, the thread loads classes for a second or more before the request leaves.
   */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** However busy the link is. */
  private static final long MAX_SECONDS = 30;

  private final ClientCall<GetShardMapRequest, GetShardMapResponse> call;
  private final NodeStreams streams;
  private final NodeStream node;
  private final TransferTime transfer;
  private final ClientLoop loop;
  private final StreamObserver<GetShardMapResponse> answer;
  private boolean ended;

  private MapRequest(
      NodeStreams streams,
      NodeStream node,
      ClientLoop loop,
      StreamObserver<GetShardMapResponse> answer) {
    this.streams = streams;
    this.node = node;
    this.transfer = node.transfer();
    this.call =
        node.channel()
            .newCall(
                AdminGrpc.getGetShardMapMethod(),
                transfer.options().withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS));
    this.loop = loop;
    this.answer = answer;
  }

  static void send(
      NodeStreams streams,
      String address,
      GetShardMapRequest request,
      ClientLoop loop,
      StreamObserver<GetShardMapResponse> answer) {
    MapRequest sent =
        new MapRequest(streams, streams.at(address, TrafficClass.SHORT), loop, answer);
    ClientCalls.asyncUnaryCall(sent.call, request, sent);
    sent.giveUpAfter(TIMEOUT_NANOS);
  }

  private void giveUpAfter(long nanos) {
    countDown(nanos, transfer.totalNanos());
  }

  private void countDown(long leftNanos, long transferBefore) {
    if (leftNanos > 0 && !ended) {
      long step = Math.min(leftNanos, STEP_NANOS);
      loop.schedule(() -> countDown(leftNanos - step, transferBefore), step);
    } else {
      poll(transfer.totalNanos() - transferBefore);
    }
  }

  private void poll(long transferNanos) {
    if (ended) {
      return;
    }
    if (transferNanos > 0) {
      giveUpAfter(transferNanos);
    } else {
      call.cancel("no answer in time", null);
    }
  }

  @Override
  public void onNext(GetShardMapResponse response) {
    streams.served(node, Need.MAP);
    answer.onNext(response);
  }

  @Override
  public void onError(Throwable failure) {
    ended = true;
    if (KvErrors.fromStatus(failure).getRetryAfterMillis() > 0) {
      // It has no map, or no time. Others may have both.
      streams.refused(node, Need.MAP);
    } else {
      streams.unserved(node, Need.MAP, 0);
    }
    answer.onError(failure);
  }

  @Override
  public void onCompleted() {
    ended = true;
    answer.onCompleted();
  }
}
