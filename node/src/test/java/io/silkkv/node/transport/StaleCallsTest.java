package io.silkkv.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.ReadIndexRequest;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StaleCallsTest {
  private static final RequestHeader HASTY =
      RequestHeader.newBuilder().setShardId(2).setTimeoutMillis(100).build();
  private static final RequestHeader PATIENT = HASTY.toBuilder().setTimeoutMillis(9_000).build();
  private static final Mutation PUT =
      Mutation.newBuilder()
          .setPut(Mutation.Put.newBuilder().setValue(ByteString.copyFrom(new byte[200])))
          .build();

  private final List<Long> refused = new ArrayList<>();
  private final StaleCalls stale =
      new StaleCalls(
          new StaleCalls.Session() {
            @Override
            public boolean isStale(StaleCalls.Call call, long waitedNanos, boolean backlog) {
              return call.timeoutMillis() == HASTY.getTimeoutMillis();
            }

            @Override
            public void refuse(List<StaleCalls.Call> calls) {
              calls.forEach(call -> refused.add(call.id()));
            }
          },
          new SocketWait());

  private static WriteRequest.Builder write(RequestHeader header) {
    return WriteRequest.newBuilder().setHeader(header).addMutations(PUT);
  }

  private static StreamCall.Builder call(long id) {
    return StreamCall.newBuilder().setCallId(id);
  }

  private static byte[] message(StreamCall.Builder... calls) {
    StreamRequest.Builder message = StreamRequest.newBuilder();
    List.of(calls).forEach(message::addCalls);
    return message.build().toByteArray();
  }

  private static byte[] framedPut(long id, RequestHeader header) {
    byte[] message = message(call(id).setWrite(write(header)));
    return ByteBuffer.allocate(StaleCalls.PREFIX_BYTES + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  private boolean refuses(StreamCall.Builder... calls) {
    byte[] message = message(calls);
    return stale.refuses(message, message.length);
  }

  @Test
  void getsPutsScansAndTransactionsAreRefused() {
    BatchGetRequest.Builder keys = BatchGetRequest.newBuilder().setHeader(HASTY);

    assertThat(
            refuses(
                call(1).setGet(GetRequest.newBuilder().setHeader(HASTY)),
                call(2).setWrite(write(HASTY)),
                call(3).setScan(ScanRequest.newBuilder().setHeader(HASTY)),
                call(4).setCommit(write(HASTY)),
                call(5).setBatchGet(keys),
                call(6).setSnapshotGet(keys)))
        .isTrue();
    assertThat(refused).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
  }

  @Test
  void aMessageWithACallThatHasTimeOrThatOthersDependOnIsLeftAlone() {
    Mutation.Builder touch = Mutation.newBuilder().setTouch(Mutation.Touch.getDefaultInstance());
    for (StreamCall.Builder spared :
        List.of(
            call(2).setWrite(write(PATIENT)),
            call(2).setWrite(write(HASTY).addMutations(touch)),
            call(2).setWrite(write(HASTY).setCloseSession(CloseSession.getDefaultInstance())),
            call(2).setWrite(write(HASTY.toBuilder().setShardId(ShardMap.META_SHARD_ID).build())),
            call(2).setPart(PartRequest.newBuilder().setHeader(HASTY)),
            call(2).setReadIndex(ReadIndexRequest.newBuilder().setHeader(HASTY)),
            call(2).setReleaseView(ReleaseViewRequest.newBuilder().setHeader(HASTY)))) {
      assertThat(refuses(call(1).setWrite(write(HASTY)), spared)).as("%s", spared).isFalse();
    }
    assertThat(refused).isEmpty();
  }

  @Test
  void aFrameLosesItsWholeStaleMessagesAndNothingElse() {
    byte[] end = {7, 7, 7};
    byte[] fresh = framedPut(2, PATIENT);
    byte[] compressed = framedPut(4, HASTY);
    compressed[0] = 1;
    byte[] begun = Arrays.copyOf(framedPut(5, HASTY), 100);
    byte[] frame =
        Bytes.concat(end, framedPut(1, HASTY), fresh, framedPut(3, HASTY), compressed, begun);

    assertThat(stale.sift(frame, end.length))
        .isEqualTo(Bytes.concat(end, fresh, compressed, begun));
    assertThat(refused).containsExactly(1L, 3L);
  }

  @Test
  void damagedBytesAreRefusedOrPassedOnUnchanged() {
    Random random = new Random(1);
    for (int round = 0; round < 5_000; round++) {
      byte[] frame = framedPut(1, HASTY);
      frame[random.nextInt(30)] = (byte) random.nextInt();
      refused.clear();

      byte[] left = stale.sift(frame, 0);

      assertThat(left).isEqualTo(refused.isEmpty() ? frame : new byte[0]);
    }
  }
}
