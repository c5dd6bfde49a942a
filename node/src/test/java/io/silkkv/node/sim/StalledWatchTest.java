package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StalledWatchTest extends TransactionFixture {
  private final List<WatchUpdate> updates = new ArrayList<>();

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @Test
  void aWatchAtAFollowerWithAStalledDiskGoesOnFromAnotherReplica() {
    world.run(Duration.ofSeconds(30));
    SimulatedNode leader = cluster.leaderOf(2).orElseThrow();
    SimulatedNode follower =
        world.any(cluster.nodes.stream().filter(node -> !node.equals(leader)).toList());
    contacts = List.of(follower);
    stream(
        WatchGrpc.getStreamMethod(),
        WatchRequest.newBuilder()
            .setOpen(WatchCursor.newBuilder().setKey(bytes("a")))
            .setCreditBytes(1 << 16)
            .setAddsCredit(true)
            .build(),
        response -> updates.addAll(response.getUpdatesList()));
    world.run(Duration.ofSeconds(2));

    contacts = List.of(leader);
    follower.running().orElseThrow().host().stallLogs(Duration.ofSeconds(30));
    assertAPutIsSeenWithin(Duration.ofSeconds(3));
    for (int i = 0; i < 5; i++) {
      assertAPutIsSeenWithin(Duration.ofMillis(500));
    }
  }

  private void assertAPutIsSeenWithin(Duration limit) {
    updates.clear();
    call(StreamCall.newBuilder().setWrite(write(put("a", "v"))));
    world.run(limit);
    assertThat(updates).flatExtracting(WatchUpdate::getChangesList).hasSize(1);
  }
}
