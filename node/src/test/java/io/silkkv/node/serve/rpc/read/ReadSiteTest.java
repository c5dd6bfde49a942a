package io.silkkv.node.serve.rpc.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.OverdueKeyException;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.StreamCall;
import org.junit.jupiter.api.Test;

/** A key has expired at 100, and the log does not say so yet. */
class ReadSiteTest {
  private final FakeShard shard = new FakeShard(2);
  private final ReadSite site = new ReadSite(shard.on("n1"), null);

  ReadSiteTest() {
    shard.clock = 150;
  }

  private static PendingCall get(ReadMode mode) {
    StreamCall.Builder call = StreamCall.newBuilder();
    call.getGetBuilder().getHeaderBuilder().setRead(mode);
    return PendingCall.own(call.build(), 0, 1, _ -> {});
  }

  @Test
  void aLeaderThatHasSteppedDownDuringAGetShowsNoExpiredKey() {
    shard.leader = "n2";

    assertThatThrownBy(() -> site.millisLeft(get(ReadMode.READ_LEADER), 100))
        .isInstanceOf(OverdueKeyException.class);
    assertThat(site.millisLeft(get(ReadMode.READ_LEADER), 200)).isEqualTo(50);
  }

  @Test
  void aReadForAnyReplicaWaitsForTheLogOnlyAtTheLeader() {
    shard.leader = "n2";
    assertThat(site.millisLeft(get(ReadMode.READ_ANY_REPLICA), 100)).isOne();

    shard.leader = "n1";
    assertThatThrownBy(() -> site.millisLeft(get(ReadMode.READ_ANY_REPLICA), 100))
        .isInstanceOf(OverdueKeyException.class);
  }
}
