package io.silkkv.node.cluster.map;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MapPollingTest {
  private final ShardMap first =
      ShardMap.initial(
          new UUID(1, 1),
          Stream.of("n1", "n2", "n3", "n4")
              .map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3"))
              .toList(),
          List.of());
  private final ShardMapHolder meta = new ShardMapHolder(first, true);
  private final ShardMapHolder own = new ShardMapHolder(first, true);
  private final List<String> calls = new ArrayList<>();
  private final MapPolling polling = new MapPolling("n4", own, this::whole, this::ask);
  private String leader = "n2";
  private String dead = "";

  private CompletableFuture<Optional<ByteString>> whole(ByteString key) {
    assertThat(key).isEqualTo(MapBootstrap.MAP_KEY);
    calls.add("whole");
    return CompletableFuture.completedFuture(Optional.of(meta.map().toProto().toByteString()));
  }

  private CompletableFuture<GetShardMapResponse> ask(String nodeId, GetShardMapRequest request) {
    calls.add(nodeId);
    if (nodeId.equals(dead)) {
      return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }
    GetShardMapResponse.Builder answer = meta.history().answer(request, meta.map());
    assertThat(answer.hasChanges()).isTrue();
    return CompletableFuture.completedFuture(
        answer
            .setNodeId(nodeId)
            .addLeaders(ShardLeader.newBuilder().setGroup(1).setNodeId(leader))
            .build());
  }

  /** The calls that it takes to learn of one more version. */
  private List<String> follow() throws Exception {
    calls.clear();
    meta.update(Membership.drain(meta.map(), "n1", !meta.map().node("n1").draining()));
    ByteString read = polling.read(MapBootstrap.MAP_KEY).get().orElseThrow();
    own.update(ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(read)));
    assertThat(own.map()).isEqualTo(meta.map());
    return calls;
  }

  @Test
  void changesAreTakenFromTheMetaLeaderOnlyAndAfterTheFirstRead() throws Exception {
    assertThat(follow()).containsExactly("whole");
    assertThat(follow()).containsExactly("n1", "whole");
    assertThat(follow()).containsExactly("n2");

    dead = "n2";
    leader = "n3";
    assertThat(follow()).containsExactly("n2", "whole");
    assertThat(follow()).containsExactly("n3");
  }
}
