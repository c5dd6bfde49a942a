package io.silkkv.node.serve.access;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.RedactedMap;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Shard;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The shards' boundaries as one user may see them. A boundary is a key or the start of one, so each
 * that the user may not read gives way to a placeholder, such as {@code shop0(hidden 0001)}.
 * Immutable.
 *
 * <p>The starts and ends of the user's prefixes, its <em>edges</em>, cut the keys into segments.
 * Invariants:
 *
 * <ol>
 *   <li>A placeholder depends only on the edges, and on how many boundaries precede it in its
 *       segment.
 *   <li>It lies in the segment of its boundary, and the order of boundaries stays. So a masked map
 *       is a valid map of the same shards, also for programs that know nothing of masks.
 *   <li>It routes each granted key to its shard, unless that shard {@linkplain #misleadsWrites is
 *       cut} where the user may write but not read.
 * </ol>
 */
final class BoundaryMask {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** Behind all numbered placeholders: four digits hold {@link ShardMap#MAX_SHARDS}. */
  private static final ByteString BEHIND_PLACEHOLDERS = ByteString.copyFromUtf8("(hidden :");

  private final KeyRanges readable;
  private final KeyRanges writable;
  private final NavigableSet<ByteString> edges = new TreeSet<>(KeyOrder::compare);

  BoundaryMask(KeyRanges readable, KeyRanges writable) {
    this.readable = readable;
    this.writable = writable;
    edges.add(ByteString.EMPTY);
    edges.addAll(readable.edges());
    edges.addAll(writable.edges());
  }

  /** Whether the user may read or write some key, and so routes calls by its map. */
  boolean routes() {
    return !readable.isEmpty() || !writable.isEmpty();
  }

  /**
   * Whether the masked map may lead writes for this shard to another, or those for another to it.
   */
  boolean misleadsWrites(io.silkkv.router.Shard shard) {
    ByteString end = shard.end();
    return hidesWritable(shard.start()) || (end != null && hidesWritable(end));
  }

  private boolean hidesWritable(ByteString boundary) {
    return writable.contains(boundary) && hides(boundary);
  }

  private boolean hides(ByteString boundary) {
    return !readable.contains(boundary) && !edges.contains(boundary);
  }

  /** An answer with a whole map or none. For a user who routes nothing, the map is an outline. */
  GetShardMapResponse masked(GetShardMapResponse answer) {
    GetShardMapResponse.Builder masked = answer.toBuilder().clearChanges();
    if (answer.hasMap()) {
      List<ByteString> starts = Lists.transform(answer.getMap().getShardsList(), Shard::getStart);
      masked.getMapBuilder().getShardsBuilderList().forEach(shard -> mask(shard, starts));
      if (!routes()) {
        masked.getMapBuilder().setVersion(RedactedMap.VERSION);
        masked.setOutlinedVersion(answer.getMap().getVersion());
      }
    }
    return masked.build();
  }

  /** Masks a shard of an error, which may be newer than the map. */
  void mask(Shard.Builder shard, ShardMap map) {
    mask(shard, Lists.transform(map.shards(), io.silkkv.router.Shard::start));
  }

  private void mask(Shard.Builder shard, List<ByteString> starts) {
    shard.setStart(shown(shard.getStart(), starts)).setEnd(shown(shard.getEnd(), starts));
    if (shard.hasSplit()) {
      shard.getSplitBuilder().setAt(shown(shard.getSplit().getAt(), starts));
    }
  }

  /** A cut that is no start yet gets the placeholder of the start before it, and a plus. */
  private ByteString shown(ByteString cut, List<ByteString> starts) {
    if (!hides(cut)) {
      return cut;
    }
    ByteString edge = Objects.requireNonNull(edges.floor(cut));
    ByteString next = edges.higher(cut);
    ByteString stem = edge;
    while (next != null && KeyOrder.compare(stem.concat(BEHIND_PLACEHOLDERS), next) > 0) {
      if (stem.equals(next)) {
        // The segment has only its edge with some zeros behind it: no room, and no secret.
        return cut;
      }
      stem = stem.concat(ZERO);
    }
    int index = floor(starts, cut);
    String form = starts.get(index).equals(cut) ? "(hidden %04d)" : "(hidden %04d)+";
    return stem.concat(
        ByteString.copyFromUtf8(String.format(Locale.ROOT, form, index - floor(starts, edge))));
  }

  private static int floor(List<ByteString> starts, ByteString key) {
    int found = Collections.binarySearch(starts, key, KeyOrder::compare);
    return found >= 0 ? found : -found - 2;
  }
}
