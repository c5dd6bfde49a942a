package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static io.silkkv.router.TestMaps.keys;
import static io.silkkv.router.TestMaps.map;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.WriteRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingTest {
  private final ShardMap map = map("i", "r");

  @Test
  void keysAreGroupedByShardAndKeepTheirPlaces() {
    assertThat(Routing.groupByShard(map, keys("z", "a", "z2", "k")))
        .satisfiesExactly(
            group -> assertGroup(group, 4, 0, 2),
            group -> assertGroup(group, 2, 1),
            group -> assertGroup(group, 3, 3));
    assertThat(Routing.groupByShard(map, keys())).isEmpty();
  }

  @Test
  void aBatchIsInAShardIfAllItsChangesAndConditionsAre() {
    WriteRequest.Builder batch =
        WriteRequest.newBuilder().addMutations(put("j")).addMutations(delete("q"));
    Condition.Builder absent = Condition.newBuilder().setAbsent(true);

    assertThat(isInShardOf("j", batch.addConditions(absent.setKey(key("k"))))).isTrue();
    assertThat(isInShardOf("j", batch.clone().addMutations(delete("z")))).isFalse();
    assertThat(isInShardOf("j", batch.addConditions(absent.setKey(key("a"))))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"j, r, true", "z, '', true", "'', i, true", "j, r0, false", "j, '', false"})
  void aRangeMayEndWhereItsShardEndsButNoFurther(String start, String end, boolean inside) {
    WriteRequest.Builder deletes = WriteRequest.newBuilder();
    deletes.addMutationsBuilder().getDeleteRangeBuilder().setStart(key(start)).setEnd(key(end));
    WriteRequest.Builder tests = WriteRequest.newBuilder();
    tests.addConditionsBuilder().setKey(key(start)).getNoneNewerBuilder().setEnd(key(end));

    assertThat(isInShardOf(start, deletes)).isEqualTo(inside);
    assertThat(isInShardOf(start, tests)).isEqualTo(inside);
  }

  @Test
  void aHeaderWithoutAShardAlwaysFits() {
    assertThat(check(RequestHeader.getDefaultInstance(), "a")).isNull();
  }

  @Test
  void aCurrentHeaderFitsKeysAndRangesOfItsShard() {
    RequestHeader header = header(3, 1, 1);
    assertThat(check(header, "i")).isNull();
    assertThat(Routing.checkHeader(map, header, key("i"), key("r"))).isNull();
    assertThat(Routing.checkHeader(map, header(4, 1, 1), key("s"), null)).isNull();
    assertThat(Routing.checkHeader(map, header(4, 1, 1), key("s"), ByteString.EMPTY)).isNull();
  }

  @Test
  void anOldEpochOrAnotherShardsKeyIsRefusedWithTheCurrentRouting() {
    assertStale(check(header(3, 2, 1), "j"), Reason.STALE_EPOCH, 3);
    assertStale(check(header(3, 1, 1), "a"), Reason.STALE_EPOCH, 2, 3);
    assertStale(check(header(3, 1, 1), "r"), Reason.STALE_EPOCH, 3, 4);
    assertStale(check(header(2, 1, 1), "z"), Reason.STALE_EPOCH, 2, 3, 4);
    assertStale(check(header(77, 1, 1), "z"), Reason.SHARD_NOT_FOUND);
    assertStale(
        Routing.checkHeader(map, header(3, 1, 1), key("j"), key("z")), Reason.STALE_EPOCH, 3, 4);
    assertStale(
        Routing.checkHeader(map, header(3, 1, 1), key("j"), null), Reason.STALE_EPOCH, 3, 4);
  }

  private ErrorDetail check(RequestHeader header, String key) {
    return Routing.checkHeader(map, header, key(key), KeyOrder.next(key(key)));
  }

  private boolean isInShardOf(String key, WriteRequest.Builder batch) {
    return Routing.isIn(map.find(key(key)), batch.build());
  }

  private static void assertStale(ErrorDetail error, Reason reason, long... shardIds) {
    assertThat(error.getReason()).isEqualTo(reason);
    assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
    assertThat(error.getCurrentShardsList().stream().mapToLong(io.silkkv.v1.Shard::getShardId))
        .containsExactly(java.util.Arrays.stream(shardIds).boxed().toArray(Long[]::new));
  }

  private static void assertGroup(Routing.KeyGroup group, long shardId, Integer... positions) {
    assertThat(group.shard().shardId()).isEqualTo(shardId);
    assertThat(group.positions()).containsExactly(positions);
  }

  private static RequestHeader header(long shardId, long rangeVersion, long membershipVersion) {
    return RequestHeader.newBuilder()
        .setShardId(shardId)
        .setEpoch(new ShardEpoch(rangeVersion, membershipVersion).toProto())
        .build();
  }

  private static Mutation put(String key) {
    return Mutation.newBuilder().setPut(Mutation.Put.newBuilder().setKey(key(key))).build();
  }

  private static Mutation delete(String key) {
    return Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(key(key))).build();
  }
}
