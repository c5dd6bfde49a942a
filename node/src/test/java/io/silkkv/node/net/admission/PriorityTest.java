package io.silkkv.node.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.ReadIndexRequest;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class PriorityTest {
  private static final RequestHeader PLAIN = RequestHeader.getDefaultInstance();
  private static final RequestHeader BACKGROUND =
      RequestHeader.newBuilder().setBackground(true).build();
  private static final ByteString KEY = ByteString.copyFromUtf8("lock");

  private static Condition.Builder onKey() {
    return Condition.newBuilder().setKey(KEY);
  }

  private static Condition.Builder onValue(int bytes) {
    return onKey().setValueEquals(ByteString.copyFrom(new byte[bytes]));
  }

  private static WriteRequest.Builder touch(Condition.Builder condition) {
    return WriteRequest.newBuilder()
        .addConditions(condition)
        .addMutations(Mutation.newBuilder().setTouch(Mutation.Touch.newBuilder().setKey(KEY)));
  }

  private static Priority of(WriteRequest.Builder write, RequestHeader header) {
    return Priority.of(StreamCall.newBuilder().setWrite(write).build(), header);
  }

  @Test
  void locksAndLeasesAreRenewedUrgentlyAlsoByABackgroundClient() {
    WriteRequest.Builder lease = touch(onValue(0)).mergeFrom(touch(onValue(1_100)).build());

    assertThat(of(touch(onValue(36)), PLAIN)).isEqualTo(Priority.RENEWAL);
    assertThat(of(lease, BACKGROUND)).isEqualTo(Priority.RENEWAL);
    lease.addConditions(onKey().setVersionEquals(7)).addConditions(onKey().setVersionEquals(8));
    assertThat(of(lease, BACKGROUND)).isEqualTo(Priority.RENEWAL);
  }

  @Test
  void otherTouchesSuchAsTheGatewaysExpireAreOrdinaryCalls() {
    Mutation.Builder put = Mutation.newBuilder().setPut(Mutation.Put.newBuilder().setKey(KEY));
    for (WriteRequest.Builder write :
        List.of(
            touch(onKey().setPresent(true)),
            touch(onValue(36)).clearConditions(),
            touch(onValue(5_000)),
            touch(onKey().setVersionEquals(7)),
            touch(onValue(36)).addConditions(onValue(5_000)),
            touch(onValue(36).clearKey()),
            touch(onValue(36)).addMutations(put),
            touch(onValue(36)).setMutations(0, put))) {
      assertThat(of(write, PLAIN)).as("%s", write).isEqualTo(Priority.FOREGROUND);
      assertThat(of(write, BACKGROUND)).as("%s", write).isEqualTo(Priority.BACKGROUND);
    }
  }

  @Test
  void whatFreesSomethingOrComesFromANodeIsControl() {
    assertThat(
            List.of(
                StreamCall.newBuilder().setReadIndex(ReadIndexRequest.getDefaultInstance()),
                StreamCall.newBuilder().setReleaseView(ReleaseViewRequest.getDefaultInstance()),
                StreamCall.newBuilder().setPart(PartRequest.newBuilder().setHoldsLocks(true)),
                StreamCall.newBuilder()
                    .setWrite(
                        WriteRequest.newBuilder()
                            .setCloseSession(CloseSession.getDefaultInstance()))))
        .map(call -> Priority.of(call.build(), BACKGROUND))
        .containsOnly(Priority.CONTROL);
    assertThat(
            of(
                WriteRequest.newBuilder(),
                PLAIN.toBuilder().setShardId(ShardMap.META_SHARD_ID).build()))
        .isEqualTo(Priority.CONTROL);
  }

  @Test
  void theStepsOfABackgroundTransactionAreNotThrottledAgain() {
    StreamCall step = StreamCall.newBuilder().setPart(PartRequest.getDefaultInstance()).build();

    assertThat(Priority.of(step, BACKGROUND)).isEqualTo(Priority.STEP);
  }
}
