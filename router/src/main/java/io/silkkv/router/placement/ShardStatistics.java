package io.silkkv.router.placement;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * The size and load of a shard. The keys may be missing while it is neither too large nor too hot.
 *
 * @param rangeVersion of the epoch that was measured; statistics of another range are ignored
 * @param bytes of one replica
 * @param load calls per second, smoothed
 * @param keysBySize keys that divide the shard into parts of about equal bytes
 * @param keysByLoad a sample of the keys of calls, with repeats
 */
public record ShardStatistics(
    long rangeVersion,
    long bytes,
    double load,
    List<ByteString> keysBySize,
    List<ByteString> keysByLoad) {
  /** Copies the lists. */
  public ShardStatistics {
    keysBySize = List.copyOf(keysBySize);
    keysByLoad = List.copyOf(keysByLoad);
  }
}
