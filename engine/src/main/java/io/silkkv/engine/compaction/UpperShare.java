package io.silkkv.engine.compaction;

import io.silkkv.engine.version.Levels;

/**
 * How much the levels above the deepest one hold, in relation to it. All of that may be old
 * versions, or the newer versions of what lies below: space that is paid for twice. While writes go
 * on, targets with a floor keep small trees from being rewritten all the time; when nothing has
 * been flushed for a while, what is more than a tenth moves down, the fullest level first. A pure
 * function.
 */
final class UpperShare {
  /** The part of the deepest level that all others may hold together. */
  private static final int ONE_IN = 10;

  /** No level. */
  static final int NONE = -1;

  private UpperShare() {}

  /** Bytes that should move down when the tree is quiet. */
  static long excess(Levels levels) {
    int deepest = deepest(levels);
    if (deepest == 0) {
      // One table alone has each key once.
      return levels.tables(0).size() < 2 ? 0 : levels.dataBytes(0);
    }
    long upper = 0;
    for (int level = 0; level < deepest; level++) {
      upper += levels.dataBytes(level);
    }
    return Math.max(0, upper - levels.dataBytes(deepest) / ONE_IN);
  }

  /** The level to move down from, or {@link #NONE}. */
  static int due(Situation now) {
    Levels levels = now.levels();
    if (!now.quiet() || excess(levels) == 0) {
      return NONE;
    }
    int fullest = 0;
    for (int level = 1; level < deepest(levels); level++) {
      fullest = levels.dataBytes(level) > levels.dataBytes(fullest) ? level : fullest;
    }
    return fullest;
  }

  private static int deepest(Levels levels) {
    int deepest = Levels.LAST;
    while (deepest > 0 && levels.tables(deepest).isEmpty()) {
      deepest--;
    }
    return deepest;
  }
}
