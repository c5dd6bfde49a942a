package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.data.KeyChooser;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OperationMix;
import io.silkkv.ops.bench.load.data.OperationMix.Share;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.ValueSizes;
import io.silkkv.ops.environment.CloudProfile;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The load that every system gets.
 *
 * @param inFlight most calls without an answer at any time; {@link #with} makes them fewer
 * @param valueBytes length of every value
 * @param keys how many different keys there are; all are there before anything is measured, puts
 *     overwrite them
 * @param scanLength most entries of a scan
 * @param shards how many shards the keys are spread over
 * @param rate calls per second of an open loop; 0 for a closed one
 * @param large keys and share of large values beside the small ones; of {@link
 *     ClusterOp#MIXED_SIZE}
 * @param batch stored keys for each of the keys, see {@link Batches}
 * @param cloud the conditions under which systems get it; null for those of this machine
 */
public record ClusterLoad(
    int inFlight,
    int valueBytes,
    int keys,
    int scanLength,
    int shards,
    double rate,
    Large large,
    int batch,
    @Nullable CloudProfile cloud) {

  /** Without batches. */
  public ClusterLoad(
      int inFlight,
      int valueBytes,
      int keys,
      int scanLength,
      int shards,
      double rate,
      Large large) {
    this(inFlight, valueBytes, keys, scanLength, shards, rate, large, 1, null);
  }

  /**
   * What there is beside small operations. Small values have 100 to 1024 bytes then.
   *
   * @param keys with values of 256 KiB to 1 MiB; 0 for a load that has none
   * @param share of all operations that are puts and gets of such values, 0 to 1
   * @param scans share of all operations that are scans
   * @param burst both come so many in a row, 1 or more
   */
  public record Large(int keys, double share, double scans, int burst) {
    public static final Large NONE = new Large(0, 0, 0, 1);

    public Large {
      if (burst < 1) {
        throw new IllegalArgumentException("a burst must have 1 operation or more, not " + burst);
      }
      if (keys < 0 || !(share >= 0) || !(scans >= 0) || !(share + scans < 1)) {
        throw new IllegalArgumentException(
            "shares of large operations and scans must be 0 or more and together less than 1, but"
                + " are "
                + share
                + " and "
                + scans);
      }
    }
  }

  /** The most keys in a batch: etcd's default limit for a transaction. */
  public static final int MOST_BATCH_KEYS = 128;

  private static final long SEED = 20_260_101L;
  public static final String KEY_PREFIX = "b/";
  private static final int HEX_DIGITS = 16;

  /** Entries of a scan in {@link ClusterOp#APP}. */
  private static final int SHORT_SCAN = 10;

  /** What is asked for. */
  public enum ClusterOp {
    PUT,
    GET,
    /** Half puts, half gets. */
    MIXED,
    SCAN,
    /** Gets, puts, conditional updates, increments, puts with a TTL, and short scans. */
    APP,
    /** Conditional updates. */
    UPDATE,
    /** Small puts and gets, large ones and scans. */
    MIXED_SIZE,
    /** The small operations of {@link #MIXED_SIZE}, at their rate, alone. */
    SMALL;

    /** The name on the command line. */
    public String optionName() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * The inverse of {@link #optionName}.
     *
     * @throws IllegalArgumentException when there is none
     */
    public static ClusterOp ofOptionName(String name) {
      for (ClusterOp op : values()) {
        if (op.optionName().equals(name)) {
          return op;
        }
      }
      throw new IllegalArgumentException(
          "'"
              + name
              + "' is not an operation: choose from put, get, mixed, scan, mixed-size, small, app, update");
    }
  }

  /** Values of one size in one shard; each {@link Drive} has its own rate. */
  public static ClusterLoad plain(int keys, int valueBytes) {
    return new ClusterLoad(Drive.OPEN_IN_FLIGHT, valueBytes, keys, 1, 1, 0, Large.NONE);
  }

  /** This load for so many seconds. */
  public Drive drive(ClusterOp op, double seconds) {
    return new Drive(
        op, inFlight, isOpen() ? List.of(new Phase(seconds, rate(op))) : List.of(), seconds);
  }

  /** The same load with at most so many calls under way. */
  public ClusterLoad with(int calls) {
    return new ClusterLoad(calls, valueBytes, keys, scanLength, shards, rate, large, batch, cloud);
  }

  /** The same load in so many shards, under a profile. */
  public ClusterLoad under(@Nullable CloudProfile profile, int inShards) {
    return new ClusterLoad(
        inFlight, valueBytes, keys, scanLength, inShards, rate, large, batch, profile);
  }

  /** Of all values but the large ones. */
  public long dataBytes() {
    return keys * putBytes();
  }

  /** Of the values of one put. */
  public long putBytes() {
    return (long) batch * valueBytes;
  }

  public boolean isOpen() {
    return rate > 0;
  }

  /** The first keys of all shards but the first, so that every shard has as many keys. */
  public List<String> splitAt() {
    return splitAt(shards);
  }

  /** The same for another number of shards. */
  static List<String> splitAt(int shards) {
    BigInteger space = BigInteger.ONE.shiftLeft(Long.SIZE);
    List<String> splits = new ArrayList<>();
    for (int shard = 1; shard < shards; shard++) {
      String hex =
          space.multiply(BigInteger.valueOf(shard)).divide(BigInteger.valueOf(shards)).toString(16);
      splits.add(KEY_PREFIX + "0".repeat(HEX_DIGITS - hex.length()) + hex);
    }
    return splits;
  }

  /** The operations, the same ones for every system. */
  OperationSource operations(ClusterOp op) {
    return switch (op) {
      case PUT -> mix(Share.of(OpKind.PUT, 1));
      case GET -> mix(Share.of(OpKind.GET, 1));
      case MIXED -> mix(Share.of(OpKind.PUT, 1), Share.of(OpKind.GET, 1));
      case SCAN -> mix(Share.scans(1, scanLength, scanLength));
      case UPDATE -> mix(Share.of(OpKind.UPDATE, 1));
      case APP ->
          mix(
              Share.of(OpKind.GET, 50),
              Share.of(OpKind.PUT, 25),
              Share.of(OpKind.UPDATE, 10),
              Share.of(OpKind.INCREMENT, 5),
              Share.of(OpKind.PUT_TTL, 5),
              Share.scans(5, SHORT_SCAN, SHORT_SCAN));
      case MIXED_SIZE -> sizes().all();
      case SMALL -> sizes().smallOnly();
    };
  }

  private OperationSource mix(Share... shares) {
    return new OperationMix(
        SEED, keys, 0, List.of(shares), new KeyChooser.Uniform(), new ValueSizes.Fixed(valueBytes));
  }

  private MixedSizes sizes() {
    return new MixedSizes(
        SEED, keys, large.keys(), large.share(), large.scans(), scanLength, large.burst());
  }

  /** Puts every key once. */
  OperationSource fill() {
    return large.keys() > 0
        ? sizes().fill()
        : OperationSource.fill(SEED, new ValueSizes.Fixed(valueBytes));
  }

  /** How many keys there are. */
  public int allKeys() {
    return keys + large.keys();
  }

  /** Calls per second of an operation. */
  double rate(ClusterOp op) {
    return op == ClusterOp.SMALL ? rate * sizes().smallShare() : rate;
  }

  /** Names the load in a report: figures of different loads must not be compared. */
  public String workload(ClusterOp op) {
    StringBuilder name = new StringBuilder(op.optionName());
    if (op == ClusterOp.SCAN) {
      name.append(scanLength);
    }
    if (isOpen()) {
      name.append(String.format(Locale.ROOT, "-%.0f/s", rate(op)));
    }
    name.append("-inflight").append(inFlight).append('-');
    if (op == ClusterOp.SMALL || op == ClusterOp.MIXED_SIZE) {
      name.append("100B-1KiB");
    } else {
      name.append(valueBytes).append('B');
    }
    if (op == ClusterOp.MIXED_SIZE) {
      name.append(
          String.format(
              Locale.ROOT,
              "-%s%%256KiB-1MiB-%s%%scan%d",
              100 * large.share(),
              100 * large.scans(),
              scanLength));
      if (large.burst() > 1) {
        name.append("-bursts").append(large.burst());
      }
    }
    if (shards > 1) {
      name.append('-').append(shards).append("shards");
    }
    return name + profileSuffix();
  }

  /** Sets the name of a workload under a profile apart. */
  public String profileSuffix() {
    if (cloud == null) {
      return "";
    }
    return cloud.compressedShare() == CloudProfile.COMPRESSED_SHARE
        ? "-cloud"
        : "-cloud-share" + cloud.compressedShare();
  }
}
