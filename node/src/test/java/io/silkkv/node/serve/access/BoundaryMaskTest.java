package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.RedactedMap;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapResponse;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BoundaryMaskTest {
  /** Around the first byte of a placeholder, and at both ends of the order. */
  private static final byte[] BYTES = {0, 0, 1, '\'', '(', ')', 'a', (byte) 0xff};

  private final Random random = new Random(Long.getLong("silkkv.seed", 1));

  private static ShardMap map(List<ByteString> boundaries) {
    return ShardMap.initial(
        new UUID(1, 1), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), boundaries, 3);
  }

  private static GetShardMapResponse answer(ShardMap map) {
    return GetShardMapResponse.newBuilder().setMap(map.toProto()).build();
  }

  private List<ByteString> keys(int count, int longest) {
    return Stream.generate(() -> key(longest))
        .limit(count)
        .distinct()
        .sorted(KeyOrder::compare)
        .toList();
  }

  private ByteString key(int longest) {
    byte[] key = new byte[1 + random.nextInt(longest)];
    for (int i = 0; i < key.length; i++) {
      key[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return ByteString.copyFrom(key);
  }

  @Test
  void aMaskedMapIsValidAndRoutesGrantedKeysAndDependsOnNoHiddenBoundary() {
    for (int round = 0; round < 200; round++) {
      KeyRanges readable = new KeyRanges(keys(random.nextInt(4), 3));
      KeyRanges writable = new KeyRanges(keys(1 + random.nextInt(3), 3));
      BoundaryMask mask = new BoundaryMask(readable, writable);
      List<ByteString> boundaries = keys(40, 4);
      ShardMap real = map(boundaries);
      ShardMap masked = ShardMap.fromProto(mask.masked(answer(real)).getMap());

      for (ByteString key : keys(200, 5)) {
        Shard shard = real.find(key);
        if (readable.contains(key) || (writable.contains(key) && !mask.misleadsWrites(shard))) {
          assertThat(masked.find(key).shardId()).isEqualTo(shard.shardId());
        }
      }
      assertThat(mask.masked(answer(map(withSecrets(boundaries, readable, "x")))))
          .isEqualTo(mask.masked(answer(map(withSecrets(boundaries, readable, "y")))));
    }
  }

  private static List<ByteString> withSecrets(List<ByteString> keys, KeyRanges but, String secret) {
    return keys.stream()
        .map(key -> but.contains(key) ? key : key.concat(ByteString.copyFromUtf8(secret)))
        .sorted(KeyOrder::compare)
        .toList();
  }

  @Test
  void anOutlineIsAMapOfTheSameShardsWithoutTheirKeys() {
    ShardMap first =
        map(
            IntStream.range(0, 1_200)
                .mapToObj(i -> ByteString.copyFromUtf8("secret/%04d".formatted(i)))
                .toList());
    io.silkkv.v1.ShardMap.Builder map = first.toProto().toBuilder().setVersion(7);
    map.getGroupingBuilder().setHighestId(5_000);
    map.getShardsBuilder(1)
        .getSplitBuilder()
        .setAt(ByteString.copyFromUtf8("secret/0000/half"))
        .setNewShardId(5_000);

    GetShardMapResponse outline =
        Confinement.NO_KEYS.masked(GetShardMapResponse.newBuilder().setMap(map).build());

    assertThat(outline.toString()).doesNotContain("secret");
    assertThat(ShardMap.fromProto(outline.getMap()).version()).isEqualTo(RedactedMap.VERSION);
    assertThat(RedactedMap.shown(outline).version()).isEqualTo(7);
    assertThat(RedactedMap.shown(outline).shards().stream().map(Shard::shardId))
        .isEqualTo(first.shards().stream().map(Shard::shardId).toList());
  }
}
