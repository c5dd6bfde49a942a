package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import java.io.IOException;

/** What a running engine reads. It has footers and cached blocks that may be corrupt on disk. */
public record ViewCopy(ReadView view) implements EngineCopy {
  @Override
  public long sequence() {
    return view.sequence();
  }

  @Override
  public void scan(RebuildRange range, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    Slice from = range.start();
    try (Cursor cursor = view.stored(range.start(), range.end())) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        visitor.value(cursor.key(), cursor.version(), cursor.expiresAt(), cursor.value());
        from = RebuildRange.after(cursor.key());
      }
    } catch (CorruptionException e) {
      if (range.contains(from)) {
        visitor.unreadable(new RebuildRange(from, range.end()), 0);
      }
    }
  }
}
