package io.silkkv.ops.ingest;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Finds where automatic placement would split the shards once they have the records of an ingest.
 * It samples the records, which come in any order, by their bytes. Not thread-safe.
 */
public final class SplitKeySampler {
  /** The sizes of the new shards then vary by about an eighth. */
  private static final int SAMPLES_PER_SHARD = 64;

  /** Of the size at which a shard is split, so that few are split again at once. */
  private static final double FILL = 0.75;

  private static final int MAX_SAMPLE_BYTES = 16 << 20;
  private static final int OVERHEAD_BYTES = 48;

  private final List<ByteString> sample = new ArrayList<>();

  /** Even gaps could fall in step with the input. */
  private final SplittableRandom random = new SplittableRandom(0);

  /** The bytes of records for which one key of the sample stands. */
  private double stride;

  private double untilNext;
  private long sampleBytes;

  /**
   * @param map of the cluster that gets the records
   */
  public SplitKeySampler(ShardMap map) {
    this.stride = FILL * settings(map).get(Setting.PLACEMENT_SPLIT_BYTES) / SAMPLES_PER_SHARD;
  }

  private static ClusterSettings settings(ShardMap map) {
    return new ClusterSettings(map.policy().settings());
  }

  /** Notes a record, of so many bytes with its key. */
  public void add(byte[] key, int bytes) {
    for (untilNext -= bytes; untilNext < 0; untilNext += random.nextDouble(2 * stride)) {
      sample.add(ByteString.copyFrom(key));
      sampleBytes += key.length + OVERHEAD_BYTES;
      if (sampleBytes > MAX_SAMPLE_BYTES) {
        sample.removeIf(any -> random.nextBoolean());
        sampleBytes = sample.stream().mapToLong(kept -> kept.size() + OVERHEAD_BYTES).sum();
        stride *= 2;
      }
    }
  }

  /**
   * The cuts, ascending; none while the cluster splits nothing by itself. Records may shrink much
   * by compression, so they take at most half of the shards that are left until splitting slows.
   */
  public List<ByteString> in(ShardMap map) {
    ClusterSettings settings = settings(map);
    int freeShards = (settings.get(Setting.PLACEMENT_MAX_SHARDS) / 2 - map.shards().size()) / 2;
    if (freeShards <= 0 || map.policy().paused() || !settings.get(Setting.PLACEMENT_AUTOMATIC)) {
      return List.of();
    }
    double keysPerShard =
        Math.max(
            FILL * settings.get(Setting.PLACEMENT_SPLIT_BYTES) / stride,
            (double) sample.size() / freeShards);
    return sample.stream()
        .sorted(KeyOrder::compare)
        .collect(Collectors.groupingBy(map::find, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(keys -> FILL * keys.size() > keysPerShard)
        .flatMap(keys -> cuts(keys, keysPerShard, map.policy().keepTogether()).stream())
        .toList();
  }

  /**
   * Cuts sorted keys into equal parts. A cut within a family moves to its start, if that is near.
   */
  private static List<ByteString> cuts(List<ByteString> keys, double most, KeepTogether rule) {
    int parts = (int) Math.min(keys.size(), Math.ceil(keys.size() / most));
    List<ByteString> cuts = new ArrayList<>();
    int before = 0;
    for (int part = 1; part < parts; part++) {
      int even = (int) ((long) keys.size() * part / parts);
      ByteString family = rule.cutBefore(keys.get(even));
      ByteString cut = KeyOrder.compare(keys.get(before), family) < 0 ? family : keys.get(even);
      int first = before;
      while (KeyOrder.compare(keys.get(first), cut) < 0) {
        first++;
      }
      if (first > before) {
        // Every user reads the boundaries, and a whole key may be a secret.
        int shared = Arrays.mismatch(keys.get(first - 1).toByteArray(), cut.toByteArray());
        cuts.add(cut.substring(0, shared + 1));
        before = even;
      }
    }
    return cuts;
  }
}
