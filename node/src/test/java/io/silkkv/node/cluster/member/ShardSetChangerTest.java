package io.silkkv.node.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.router.Handovers;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Group 2 carries shards 2 and 3, group 4 carries 4 and 5. */
class ShardSetChangerTest {
  private static final ShardSetChange.Adopt ADOPTION = new ShardSetChange.Adopt(3, 7, 29);
  private static final ShardMap MAP =
      ShardMap.initial(
          new UUID(1, 0),
          List.of(new NodeInfo("n1", "h:1", "h:2", "h:3"), new NodeInfo("n2", "h:4", "h:5", "h:6")),
          Stream.of("g", "n", "t").map(ByteString::copyFromUtf8).toList(),
          2);
  private static final ShardMap HANDING = Handovers.plan(MAP, 3, 4);

  private final FakeShard source = new FakeShard(2);
  private final FakeShard third = new FakeShard(3, source);
  private final FakeShard target = new FakeShard(4);
  private final ShardMapHolder maps = new ShardMapHolder(MAP, true);
  private boolean room = true;
  private int refreshes;
  private int retries;
  private final ShardSetChanger changer =
      new ShardSetChanger(
          maps,
          new FakeReplicas().add(source.on("n1")).add(third.on("n1")).add(target.on("n1")),
          shard -> room,
          () -> refreshes++,
          () -> retries++);

  private List<ShardSetChange> proposedTo(FakeShard group) {
    group.changes.clear();
    changer.tick();
    return group.changes;
  }

  private void release() {
    source.carried.remove(3L);
    source.released = List.of(new ReleasedShard(3, HANDING.version(), ADOPTION));
  }

  @Test
  void theLeaderFoundsItsGroupAndTriesAgainAfterAFailure() {
    assertThat(proposedTo(target)).isEmpty();
    target.leader = "n1";
    target.changed = new CompletableFuture<>();
    assertThat(proposedTo(target)).containsExactly(new ShardSetChange.Found(List.of(4L, 5L)));
    assertThat(proposedTo(target)).as("under way").isEmpty();
    target.changed.completeExceptionally(new IllegalStateException());
    assertThat(retries).isOne();
    assertThat(proposedTo(target)).hasSize(1);
    assertThat(retries).as("the same failure again").isOne();
  }

  @Test
  void aShardThatWasSplitIntoItsOwnGroupLosesItsParentsKeysBeforeThatIsFounded() {
    var split = MAP.toProto().toBuilder().setVersion(2);
    split.getShardsBuilder(2).getEpochBuilder().setRangeVersion(2);
    maps.update(ShardMap.fromProto(split.build()));
    WriteBatch inherited = new WriteBatch();
    List.of("a", "m", "n").forEach(key -> inherited.put(Slice.utf8(key), Slice.utf8("1")));
    target.apply(Command.of(inherited));
    target.leader = "n1";

    assertThat(proposedTo(target)).containsExactly(new ShardSetChange.Found(List.of(4L, 5L)));
    assertThat(Stream.of("a", "m", "n").filter(key -> target.engine.get(Slice.utf8(key)) != null))
        .containsExactly("n");
  }

  @Test
  void everyReplicaPreparesBeforeTheLeaderSplits() {
    var divide = new ShardSetChange.SplitShard(3, new Split(6, Slice.utf8("k"), Slice.utf8("n")));
    maps.update(Splitting.plan(MAP, 3, ByteString.copyFromUtf8("k")));
    source.prepared = false;
    assertThat(proposedTo(source)).isEmpty();
    assertThat(source.preparing).containsExactly(divide);

    source.leader = "n1";
    assertThat(proposedTo(source)).isEmpty();
    assertThat(retries).as("the preparation says when to ask again").isZero();
    source.prepared = true;
    assertThat(proposedTo(source)).containsExactly(divide);
    source.carried.add(6L);
    assertThat(proposedTo(source)).isEmpty();
  }

  @Test
  void aMergeWaitsForItsPreparation() {
    maps.update(Merging.plan(MAP, 2, 3));
    source.leader = "n1";
    source.prepared = false;
    assertThat(proposedTo(source)).isEmpty();
    source.prepared = true;
    assertThat(proposedTo(source)).hasSize(1);
  }

  @Test
  void aMergeWaitsForSpace() {
    maps.update(Merging.plan(MAP, 2, 3));
    source.leader = "n1";
    room = false;
    assertThat(proposedTo(source)).isEmpty();
    room = true;
    assertThat(proposedTo(source))
        .containsExactly(
            new ShardSetChange.Merge(2, 3, 6, Slice.utf8(""), Slice.utf8("g"), Slice.utf8("n")));
  }

  @Test
  void aShardIsReleasedOnlyWhenTheTargetCanAdoptItAtOnce() {
    maps.update(HANDING);
    source.leader = "n1";
    target.leader = "n1";
    assertThat(proposedTo(source)).as("not founded").isEmpty();
    target.founded = true;
    target.leader = null;
    assertThat(proposedTo(source)).as("no leader").isEmpty();
    target.leader = "n2";
    assertThat(proposedTo(source)).as("its leader does not follow the source").isEmpty();
    assertThat(third.flushes).hasValue(0);
    source.successors = List.of("n2");
    assertThat(proposedTo(source))
        .containsExactly(new ShardSetChange.Release(3, HANDING.version()));
  }

  @Test
  void theTargetsLeaderAsksForThePlanWhenItSeesTheReleaseFirst() {
    target.leader = "n1";
    target.founded = true;
    release();
    assertThat(proposedTo(target)).isEmpty();
    assertThat(refreshes).isOne();
    maps.update(HANDING);
    assertThat(proposedTo(target)).containsExactly(ADOPTION);
    target.carried.add(3L);
    assertThat(proposedTo(target)).isEmpty();
  }

  @Test
  void aReleasedShardIsAdoptedWithoutATickAndOnlyOnce() {
    maps.update(HANDING);
    target.leader = "n1";
    target.founded = true;
    target.changed = new CompletableFuture<>();
    release();
    changer.adoptReleased();
    assertThat(target.changes).containsExactly(ADOPTION);
    assertThat(proposedTo(target)).isEmpty();
  }

  @Test
  void theSourceDropsAShardOnlyOnceTheMapHasItElsewhere() {
    source.leader = "n1";
    release();
    assertThat(proposedTo(source)).isEmpty();
    maps.update(HANDING);
    assertThat(proposedTo(source)).isEmpty();
    maps.update(Handovers.done(HANDING, HANDING.handover(3), 7, 29));
    assertThat(proposedTo(source)).containsExactly(new ShardSetChange.Drop(3));
  }
}
