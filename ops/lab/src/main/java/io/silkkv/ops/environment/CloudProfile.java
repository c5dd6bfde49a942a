package io.silkkv.ops.environment;

import io.silkkv.ops.device.FileSystemType;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.device.VolumeLimits;
import io.silkkv.ops.page.Unit;
import io.silkkv.testkit.internal.network.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * {@code --profile cloud}: TLS and roles, a network, more data than cache, and a cloud volume for
 * each node. Benchmarks and chaos take all of its figures from here.
 *
 * @param volume of each node
 * @param compressedShare what a compressor leaves of a value
 * @param sharedLink whether what a node sends to other nodes uses up its volume's bandwidth
 */
public record CloudProfile(
    VolumeLimits volume, FileSystemType fileSystem, double compressedShare, boolean sharedLink) {
  /**
   * A twentieth of the common volume, which has 3,000 IOPS and 125 MiB/s. With it, three nodes on
   * two CPUs run out of disk before they run out of CPU.
   */
  public static final VolumeLimits SCALED_VOLUME =
      new VolumeLimits(1_000_000, 3_000 / 20, (125 << 20) / 20);

  public static final int SHARDS = 6;
  public static final int GROUPS = 3;

  /** The values' bytes for each byte of block cache. */
  public static final int DATA_PER_CACHE = 8;

  /** What a compressor leaves of a value by default: about as much as of text records. */
  public static final double COMPRESSED_SHARE = 0.5;

  public static final CloudProfile DEFAULTS =
      new CloudProfile(SCALED_VOLUME, FileSystemType.EXT4, COMPRESSED_SHARE, false);

  private static final Duration ROUND_TRIP = Duration.ofMillis(1);

  /** The payload of a TCP segment at an MTU of 1,500. */
  private static final int PACKET_BYTES = 1448;

  /** Gives the network its delay and its packets. */
  public static void shape(TcpProxy network) {
    network.setHealthy(ROUND_TRIP, PACKET_BYTES);
  }

  /** Gives a node's volume its speed, and the network its part in that. */
  public void limit(String node, RamDisk disk, TcpProxy network) throws IOException {
    disk.limit(volume);
    if (sharedLink) {
      network.setUplink(node, disk.link()::waitNanos);
    }
  }

  /** Node settings, as {@code key=value}, that every release knows. */
  public List<String> settings(long dataBytes, int shards) {
    return List.of(
        "cluster.groups=" + Math.min(GROUPS, shards),
        "engine.block-cache-bytes=" + Math.max(1, dataBytes / DATA_PER_CACHE),
        "io.device-rate=" + volume.bytesPerSecond() + "/s");
  }

  /** The node setting for the IOPS, which releases before 0.4.0 do not know. */
  public String iopsSetting() {
    return "io.device-iops=" + (volume.iops() == 0 ? "unlimited" : volume.iops());
  }

  /** The conditions, for a report. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "profile cloud: TLS and roles, a round trip of %d ms, packets of %d bytes;"
            + " values that compress to %.0f%%; %s on volumes of %d ms, %s IOPS and %s%s",
        ROUND_TRIP.toMillis(),
        PACKET_BYTES,
        100 * compressedShare,
        fileSystem,
        volume.latencyNanos() / 1_000_000,
        volume.iops() == 0 ? "unlimited" : volume.iops(),
        Unit.BYTES_PER_SECOND.text((double) volume.bytesPerSecond()),
        sharedLink ? ", shared with replication" : "");
  }
}
