package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.node.net.request.RequestQueues;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.Limits;
import io.silkkv.v1.GetResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The values of a batch get in one shard while they are read. Each is counted and reserved before
 * its reader reads the next one, so the read stops at the first that is too much. For one thread at
 * a time, which shares {@link #readRest} with other workers.
 */
final class BatchRead {
  /**
   * The most parts into which the reads of files are divided; one for each worker that can join.
   */
  private static final int MAX_PARTS = 32;

  private final PendingCall call;
  private final ReadSite site;
  private final AtomicLong replyBytes;
  private final RecentReads recent;
  private final List<ByteString> keys;
  private final @Nullable GetResponse[] values;

  /** Positions of the keys that only files can answer. */
  private final List<Integer> missing = new ArrayList<>();

  private int probed;

  /** Written under the monitor, and read while no part is under way. */
  private long bytes;

  /**
   * @param replyBytes of the values so far, shared by the parts of one batch get
   */
  BatchRead(PendingCall call, ReadSite site, AtomicLong replyBytes, RecentReads recent) {
    this.recent = recent;
    this.call = call;
    this.site = site;
    this.replyBytes = replyBytes;
    this.keys = call.call().getBatchGet().getKeysList();
    this.values = new GetResponse[keys.size()];
  }

  /**
   * Asks memory for further keys, until the values have {@code maxBytes}.
   *
   * @throws CallRefusedException when a value is too much
   */
  void probe(long maxBytes) {
    for (; probed < values.length && bytes < maxBytes; probed++) {
      GetResponse found = GetPath.probe(call, site, keys.get(probed));
      if (found == null) {
        missing.add(probed);
        continue;
      }
      recent.add(site.replica().shardId(), keys.get(probed), found.getValue().size());
      if (found.getFound()) {
        count(found.getValue().size());
        values[probed] = found;
      }
    }
  }

  boolean needsFiles() {
    return !missing.isEmpty();
  }

  /**
   * Reads all that is not known yet.
   *
   * @throws CallRefusedException when a value is too much
   */
  void readRest(RequestQueues workers) {
    while (probed < values.length) {
      missing.add(probed++);
    }
    // Neighbours stay in one part, where they share blocks.
    missing.sort(Comparator.comparing(keys::get, ByteString.unsignedLexicographicalComparator()));
    int size = 1 + missing.size() / MAX_PARTS;
    @Nullable VersionedValue[] found = new VersionedValue[values.length];
    List<Runnable> parts = new ArrayList<>();
    for (int from = 0; from < missing.size(); from += size) {
      List<Integer> part = missing.subList(from, Math.min(missing.size(), from + size));
      parts.add(() -> read(part, found));
    }
    workers.readTogether(parts);
    missing.forEach(i -> values[i] = GetPath.response(call, site, found[i]));
  }

  private void read(List<Integer> positions, @Nullable VersionedValue[] found) {
    List<@Nullable VersionedValue> read =
        site.replica()
            .engine()
            .getAll(
                positions.stream().map(i -> ByteStrings.slice(keys.get(i))).toList(), this::count);
    for (int i = 0; i < read.size(); i++) {
      found[positions.get(i)] = read.get(i);
    }
  }

  private synchronized void count(int length) {
    bytes += length;
    if (replyBytes.addAndGet(length) > Limits.REPLY_BYTES) {
      throw new CallRefusedException(CallErrors.replyTooLarge(replyBytes.get()));
    }
    call.reserveValues(Footprint.ofValue(length));
  }

  /** Of the values so far. */
  long bytes() {
    return bytes;
  }

  /** In the order of the keys; null for absent. */
  @Nullable GetResponse[] values() {
    return values;
  }
}
