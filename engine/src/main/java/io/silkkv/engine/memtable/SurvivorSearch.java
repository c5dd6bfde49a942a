package io.silkkv.engine.memtable;

import static io.silkkv.engine.memtable.SkipList.NONE;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.range.RangeDeletion;
import java.util.Arrays;

/**
 * Finds the nearest entry of a {@link SkipList} that lies in the range of a tombstone and is newer
 * than it. It descends only below links whose mark allows for one. It may miss entries that are
 * added meanwhile, which no open view can see. For one search.
 */
final class SurvivorSearch {
  /** Twice the mean number of nodes below a link. */
  private static final int USUAL_NODES = 8;

  private final SkipList list;
  private final long deletedAt;
  private final int minMark;
  private final boolean ascending;

  // The positions between which it searches, both excluded.
  private final Slice lowKey;
  private final long lowSequence;
  private final Slice highKey;
  private final long highSequence;

  /** Begins at an entry that the tombstone hides. */
  SurvivorSearch(
      SkipList list, Slice key, long sequence, RangeDeletion tombstone, boolean ascending) {
    this.list = list;
    this.deletedAt = tombstone.sequence();
    this.minMark = list.markOf(deletedAt);
    this.ascending = ascending;
    this.lowKey = ascending ? key : tombstone.start();
    this.lowSequence = ascending ? sequence : Long.MAX_VALUE;
    this.highKey = ascending ? tombstone.end() : key;
    this.highSequence = ascending ? Long.MAX_VALUE : sequence;
  }

  /** The node; {@link SkipList#NONE} when the tombstone hides all the rest. */
  int find() {
    return list.largestSequence() < deletedAt ? NONE : find(NONE, NONE, SkipList.MAX_HEIGHT - 1);
  }

  /** Among the nodes from one, or from the head, up to another, or to the end. */
  private int find(int from, int to, int level) {
    if (level < 0) {
      return from != NONE && list.sequence(from) >= deletedAt && isAfterLow(from) ? from : NONE;
    }
    int[] nodes = new int[USUAL_NODES];
    nodes[0] = from;
    int links = 0;
    do {
      if (++links == nodes.length) {
        nodes = Arrays.copyOf(nodes, 2 * links);
      }
      nodes[links] = list.next(nodes[links - 1], level);
    } while (nodes[links] != to && list.compare(nodes[links], highKey, highSequence) < 0);
    int found = NONE;
    for (int i = 0; i < links && found == NONE; i++) {
      int link = ascending ? i : links - 1 - i;
      int next = nodes[link + 1];
      if (list.mark(nodes[link], level) >= minMark && (next == NONE || isAfterLow(next))) {
        found = find(nodes[link], next, level - 1);
      }
    }
    return found;
  }

  private boolean isAfterLow(int node) {
    return list.compare(node, lowKey, lowSequence) > 0;
  }
}
