package io.silkkv.ops.bench.engine;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.HyperClockCache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * RocksDB in this process through its Java binding. Its log is off, as SilkKV's engine has none:
 * both are measured without. Thread-safe; closing must not overlap with other calls.
 */
final class RocksEngine implements MeasuredEngine {
  /** RocksDB's own. */
  private static final long REFILL_MICROS = 100_000;

  private static final int FAIRNESS = 10;

  /** For flushes and compactions; SilkKV has as many. */
  private static final int BACKGROUND_THREADS = 3;

  /** Native objects, the last made first. */
  private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();

  private final boolean universal;
  private final WriteOptions writeOptions;
  private final ReadOptions readOptions;
  private final RocksDB db;

  /** Opens a database, which is made when there is none. */
  RocksEngine(Path directory, EngineSetup settings) throws RocksDBException {
    RocksDB.loadLibrary();
    universal = settings.system().equals("rocksdb-universal");
    boolean fastest = settings.fastest();
    Cache cache =
        fastest
            ? new HyperClockCache(settings.cacheBytes(), 0, -1, false)
            : new LRUCache(settings.cacheBytes());
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setFilterPolicy(own(new BloomFilter(EngineSetup.FILTER_BITS)))
            .setBlockCache(own(cache))
            // What the filters and indexes take counts, so that the memory is the same for all.
            .setCacheIndexAndFilterBlocks(!fastest)
            .setPinL0FilterAndIndexBlocksInCache(!fastest);
    Options options =
        own(new Options())
            .setCreateIfMissing(true)
            .setCompactionStyle(universal ? CompactionStyle.UNIVERSAL : CompactionStyle.LEVEL)
            .setCompressionType(
                settings.compression() == Compression.NONE
                    ? CompressionType.NO_COMPRESSION
                    : CompressionType.valueOf(settings.compression().name() + "_COMPRESSION"))
            .setEnableBlobFiles(true)
            .setMinBlobSize(EngineOptions.DEFAULTS.get(EngineOption.BLOB_MIN_BYTES))
            .setEnableBlobGarbageCollection(true)
            .setTableFormatConfig(table)
            .setWriteBufferSize(settings.memtableBytes())
            .setMaxWriteBufferNumber(EngineSetup.MEMTABLES)
            .setMaxBackgroundJobs(BACKGROUND_THREADS)
            .setUseDirectReads(true)
            .setUseDirectIoForFlushAndCompaction(true);
    if (settings.system().equals("rocksdb-auto")) {
      options.setRateLimiter(
          own(
              new RateLimiter(
                  settings.deviceBytesPerSecond(),
                  REFILL_MICROS,
                  FAIRNESS,
                  RateLimiterMode.WRITES_ONLY,
                  true)));
    }
    writeOptions = own(new WriteOptions()).setDisableWAL(true);
    readOptions = own(new ReadOptions());
    db = own(RocksDB.open(options, directory.toString()));
  }

  private <T extends AbstractNativeReference> T own(T object) {
    owned.push(object);
    return object;
  }

  @Override
  public void put(byte[] key, byte[] value) throws RocksDBException {
    db.put(writeOptions, key, value);
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws RocksDBException {
    return db.get(readOptions, key);
  }

  @Override
  public int scan(byte[] start, int limit, BiConsumer<byte[], byte[]> sink)
      throws RocksDBException {
    int count = 0;
    try (RocksIterator iterator = db.newIterator(readOptions)) {
      for (iterator.seek(start); count < limit && iterator.isValid(); iterator.next()) {
        sink.accept(iterator.key(), iterator.value());
        count++;
      }
      iterator.status();
    }
    return count;
  }

  @Override
  public long debtBytes() throws RocksDBException {
    long waiting =
        db.getLongProperty("rocksdb.cur-size-all-mem-tables")
            - db.getLongProperty("rocksdb.cur-size-active-mem-table");
    return waiting + db.getLongProperty("rocksdb.estimate-pending-compaction-bytes");
  }

  @Override
  public boolean isSettled() throws RocksDBException {
    // Universal compaction calls itself pending at a number of runs for which it picks no job.
    return (universal || db.getLongProperty("rocksdb.compaction-pending") == 0)
        && db.getLongProperty("rocksdb.mem-table-flush-pending") == 0
        && db.getLongProperty("rocksdb.num-running-compactions") == 0
        && db.getLongProperty("rocksdb.num-running-flushes") == 0;
  }

  @Override
  public void flush() throws RocksDBException {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      db.flush(flush);
    }
  }

  @Override
  public void compact() throws RocksDBException {
    try (CompactRangeOptions all =
        new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
      db.compactRange(null, null, null, all);
    }
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("version", RocksDB.rocksdbVersion().toString());
  }

  @Override
  public void close() {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }
}
