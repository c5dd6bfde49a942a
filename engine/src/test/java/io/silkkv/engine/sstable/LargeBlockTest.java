package io.silkkv.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Properties of several pieces, with a key that is longer than a piece. */
class LargeBlockTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private final BlockCache cache = new BlockCache(1 << 20);

  private RangeDeletions write() throws IOException {
    List<RangeDeletion> all = new ArrayList<>();
    for (int i = 1; i <= 2000; i++) {
      int padding = i == 900 ? LargeBlock.PIECE_BYTES + 1 : seeded.random().nextInt(200);
      String prefix = Tables.numberedKey(i) + "x".repeat(padding);
      all.add(new RangeDeletion(Slice.utf8(prefix + "/"), Slice.utf8(prefix + "0"), i));
    }
    RangeDeletions ranges = RangeDeletions.ofBatch(all);
    var _ =
        new SSTableWriter(files.create(Tables.FILE, IoClass.FLUSH), "t", SSTableOptions.DEFAULTS)
            .finish(ranges);
    return ranges;
  }

  @Test
  void rangeDeletionsAreReadAsTheyWereWritten() throws IOException {
    RangeDeletions written = write();
    try (SSTableReader table = Tables.open(files, Tables.FILE, cache)) {
      assertThat(table.properties().ranges().equals(written)).isTrue();
      table.verify(() -> false);
    }
  }

  @Test
  void flippedBitIsFoundByAnOpenAndByAScrub() throws IOException {
    var _ = write();
    try (SSTableReader table = Tables.open(files, Tables.FILE, cache)) {
      BlockHandle block = table.footer().propertiesHandle();
      for (int round = 0; round < 20; round++) {
        long offset =
            round < SSTableFormat.TRAILER_BYTES
                ? block.end() - 1 - round
                : seeded.random().nextLong(block.offset(), block.end());
        int bit = 1 << seeded.random().nextInt(8);
        files.corrupt(Tables.FILE, offset, bit);
        assertThatThrownBy(() -> Tables.open(files, Tables.FILE, cache))
            .isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> table.verify(() -> false)).isInstanceOf(CorruptionException.class);
        files.corrupt(Tables.FILE, offset, bit);
      }
      table.verify(() -> false);
    }
  }

  @Test
  void hardLinksShareTheirRangeDeletions() throws IOException {
    var _ = write();
    try (SSTableReader one = openShared();
        SSTableReader other = openShared()) {
      assertThat(one.properties().ranges()).isSameAs(other.properties().ranges());
    }
  }

  private SSTableReader openShared() throws IOException {
    long id = cache.sharedId(files.identity(Tables.FILE));
    return SSTableReader.open(files.open(Tables.FILE), "t", id, cache, IoClass.RECOVERY);
  }
}
