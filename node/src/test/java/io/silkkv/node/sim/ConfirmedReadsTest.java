package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.ReadMode;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A default read waits for a majority, and for nothing else. */
class ConfirmedReadsTest extends SettingsFixture {
  private static final Duration PAUSE = Duration.ofSeconds(10);

  @Test
  void aLeaderWhoseClocksStoodStillReturnsNoOldValue() {
    // The read at any replica may send its client to another one.
    assertThat(readsAfterAPause())
        .allSatisfy(reply -> assertThat(reply).containsPattern("\"new\"|TOO_STALE"));
  }

  @Test
  void withLeaseReadsItDoes() {
    assertThat(readsAfterAPause("cluster.lease-reads=true")).first().asString().contains("\"old\"");
  }

  /** The old leader gets each kind of read before it hears of its successor's write. */
  private List<String> readsAfterAPause(String... settings) {
    startThree(settings);
    succeed(putOf("key", "old"));
    world.run(Duration.ofSeconds(10));
    // A put renews the lease.
    succeed(putOf("key", "old"));
    for (SimulatedNode other : followers()) {
      world.cutRaft(leader.name, other.name);
      world.cutRaft(other.name, leader.name);
    }
    up().host().freeze(PAUSE);
    contacts = followers();
    world.run(PAUSE.dividedBy(2));
    succeed(putOf("key", "new"));
    world.runUntil(() -> !up().host().isPaused());
    assertThat(up().server().replica(DATA).hasMajority()).isTrue();

    contacts = List.of(leader);
    List<CompletableFuture<StreamReply>> replies =
        Stream.of(
                getOf("key"),
                get("key", ReadMode.READ_ANY_REPLICA),
                StreamCall.newBuilder().setBatchGet(keys("key", "absent")),
                StreamCall.newBuilder().setSnapshotGet(keys("key", "absent")),
                StreamCall.newBuilder().setScan(ScanRequest.newBuilder().setStart(bytes("k"))))
            .map(this::send)
            .toList();
    world.run(Duration.ofMillis(300));
    world.mendLinks();
    return replies.stream().map(reply -> await(reply).toString()).toList();
  }

  @Test
  void aReadWaitsForNoLogSync() {
    startThree();
    succeed(putOf("key", "value"));
    cluster.nodes.forEach(node -> node.diskTakes(Duration.ZERO, Duration.ofMillis(500)));
    CompletableFuture<StreamReply> write = send(putOf("other", "value"));

    succeed(getOf("key"));

    assertThat(write).isNotDone();
  }

  @Test
  void aSnapshotOfAbsentKeysWritesNoEntry() {
    startThree();
    succeed(putOf("key", "value"));
    long applied = group().state().appliedIndex();

    assertThat(snapshot("key", "absent")).containsExactly("value", "");

    assertThat(group().state().appliedIndex()).isEqualTo(applied);
  }
}
