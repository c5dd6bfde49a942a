package io.silkkv.ops.restore;

import io.silkkv.engine.api.Slice;
import io.silkkv.v1.ImageVotes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What the committed transactions of one shard leave of their writes. */
final class VotedEdits {

  /** Of their range deletes: above every change that a shard has applied. */
  private static final long RANGE_VERSION = Long.MAX_VALUE - 1;

  /** Of the keys, which come after their range deletes. */
  static final long VERSION = Long.MAX_VALUE;

  private VotedEdits() {}

  /**
   * The last edit of each key that no later range delete covers.
   *
   * @param writes in order
   * @param clock of the shard at the cut
   * @param deleted gets the range deletes
   */
  static NavigableMap<Slice, Edit> of(
      List<ImageVotes.Write> writes, long clock, DeletedRanges deleted) {
    NavigableMap<Slice, Edit> keys = new TreeMap<>();
    for (ImageVotes.Write write : writes) {
      Edit edit = Edit.of(write, clock);
      if (write.getEnd().isEmpty()) {
        keys.put(edit.key(), edit);
      } else {
        Slice end = Slice.wrap(write.getEnd().toByteArray());
        keys.subMap(edit.key(), end).clear();
        deleted.add(edit.key(), end, RANGE_VERSION);
      }
    }
    return keys;
  }
}
