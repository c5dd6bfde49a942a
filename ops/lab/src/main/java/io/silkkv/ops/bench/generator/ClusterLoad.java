package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.environment.CloudProfile;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The data that every system gets.
 *
 * @param keys all are put before anything is measured, so that puts overwrite and gets find
 * @param shards over which the keys are spread
 * @param batch stored keys for each of the keys, see {@link BatchingTarget}
 * @param cloud the conditions under which systems get it; null for those of this machine
 */
public record ClusterLoad(
    int valueBytes, int keys, int shards, int batch, @Nullable CloudProfile cloud) {
  /** The most keys in a batch: etcd's default limit for a transaction. */
  public static final int MAX_BATCH_KEYS = 128;

  public static final int MAX_KEYS = 10_000_000;
  public static final int MAX_VALUE_BYTES = 1 << 20;
  public static final String KEY_PREFIX = "b/";
  private static final long SEED = 20_260_101L;

  /** What is asked for. */
  public enum ClusterOp {
    PUT(1),
    GET(0),
    MIXED(0.5);

    private final double putShare;

    ClusterOp(double putShare) {
      this.putShare = putShare;
    }
  }

  /** One shard without batches, under the conditions of this machine. */
  public static ClusterLoad plain(int keys, int valueBytes) {
    return new ClusterLoad(valueBytes, keys, 1, 1, null);
  }

  /** Reads {@code keys} and {@code value}. */
  public static ClusterLoad read(ScenarioFile file, int shards, @Nullable CloudProfile cloud) {
    return new ClusterLoad(
        (int) file.bytes("value", 1, MAX_VALUE_BYTES),
        file.count("keys", 1, MAX_KEYS),
        shards,
        1,
        cloud);
  }

  /** Of all values. */
  public long dataBytes() {
    return keys * putBytes();
  }

  /** Of the values of one put. */
  public long putBytes() {
    return (long) batch * valueBytes;
  }

  /** The first keys of all shards but the first, so that every shard has as many keys. */
  public List<String> splitAt() {
    BigInteger space = BigInteger.ONE.shiftLeft(Long.SIZE);
    return IntStream.range(1, shards)
        .mapToObj(
            shard -> space.multiply(BigInteger.valueOf(shard)).divide(BigInteger.valueOf(shards)))
        .map(place -> KEY_PREFIX + HexFormat.of().toHexDigits(place.longValue()))
        .toList();
  }

  /** The operations, the same ones for every system. */
  OperationSource operations(ClusterOp op) {
    return OperationSource.mix(SEED, keys, op.putShare, valueBytes);
  }

  /** Ends the name of a workload: measurements of different data must not be compared. */
  public String suffix() {
    return "-"
        + valueBytes
        + "B"
        + (batch == 1 ? "" : "-batch" + batch)
        + (shards == 1 ? "" : "-" + shards + "shards")
        + (cloud == null ? "" : "-cloud");
  }
}
