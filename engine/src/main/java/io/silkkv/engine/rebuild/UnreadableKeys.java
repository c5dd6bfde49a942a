package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lists what a copy cannot read. */
public final class UnreadableKeys implements EngineCopy.Visitor {
  /** Further ranges are not listed. A later search finds them, once these are readable. */
  private static final int MAX_RANGES = 1_000;

  private final List<RebuildRange> found = new ArrayList<>();

  private UnreadableKeys() {}

  /** The first unreadable parts of some ranges, which are in key order. */
  public static List<RebuildRange> in(EngineCopy copy, List<RebuildRange> ranges)
      throws IOException, InterruptedException {
    UnreadableKeys search = new UnreadableKeys();
    for (RebuildRange range : ranges) {
      copy.scan(range, search);
    }
    return List.copyOf(search.found);
  }

  @Override
  public void value(Slice key, long version, long expiresAt, Slice value) {}

  @Override
  public void unreadable(RebuildRange range, long version) {
    int last = found.size() - 1;
    if (last >= 0 && found.get(last).end().equals(range.start())) {
      found.set(last, new RebuildRange(found.get(last).start(), range.end()));
    } else if (found.size() < MAX_RANGES) {
      found.add(range);
    }
  }
}
