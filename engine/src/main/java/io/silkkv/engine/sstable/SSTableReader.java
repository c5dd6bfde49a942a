package io.silkkv.engine.sstable;

import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ByteSource;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.cache.Block;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.iterator.InternalIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open table. The {@link TopIndex} stays in memory until it is closed; index and filter
 * partitions and data blocks come from the cache or the file and are checked before use.
 * Thread-safe; the owner closes it only when nobody reads.
 *
 * <p>Every method that reads throws {@link CorruptionException} when what it needs is damaged or
 * cannot be read, also when it is tried again.
 */
public final class SSTableReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SSTableReader.class);

  /** Objects of an open table and its file, roughly. */
  private static final int BASE_BYTES = 600;

  /** More prefix-filter partitions than this are not asked: the range is large anyway. */
  private static final int MAX_PREFIX_PARTITIONS = 4;

  private final BlockFile file;
  private final long cacheId;
  private final BlockCache cache;
  private final Footer footer;
  private final TopIndex top;
  private final SSTableProperties properties;
  private final TableBlocks blocks;
  private final long sequenceShift;
  private final List<Long> blobFiles;
  private final HiddenSpans hidden = new HiddenSpans();

  private volatile boolean indexesOffered;

  /**
   * What the manifest adds to a file.
   *
   * @param sequence its largest sequence; all entries of an ingested table have it
   * @param blobFiles the number for each slot; empty to see references as they are stored
   */
  public record Listing(long sequence, List<Long> blobFiles) {
    public static final Listing NONE = new Listing(0, List.of());
  }

  private SSTableReader(
      BlockFile file, long cacheId, BlockCache cache, IoClass why, Listing listing) {
    this.file = file;
    this.blobFiles = listing.blobFiles();
    this.cacheId = cacheId;
    this.cache = cache;
    BlockFile opening = file.withTailInMemory(why);
    this.footer = readFooter(opening, why);
    if (footer.hasDictionary()) {
      file.useDictionary(this::dictionary);
    }
    this.sequenceShift = isForIngest() ? listing.sequence() : 0;
    SSTableProperties stored = readProperties(opening, footer.propertiesHandle(), why);
    // Each split would otherwise double the heap that the range deletions of a file take.
    this.properties =
        cache.sharedByLinks(cacheId, SSTableProperties.class, stored).shifted(sequenceShift);
    this.top = TopIndex.decode(opening.readBlock(footer.topHandle(), why), footer, file.name());
    boolean compresses = properties.compression() != Compression.NONE;
    this.blocks = new TableBlocks(file, cache, cacheId, top, compresses);
  }

  /**
   * Reads and checks everything but the data blocks. The file belongs to the reader from now on;
   * when opening fails it is closed.
   *
   * @param name path of the file, for messages
   * @param cacheId number from {@link BlockCache#newId} or {@link BlockCache#sharedId}; the reader
   *     releases it
   * @param why class of the reads that opening takes
   * @throws CorruptionException when the file is no table, or a damaged one
   * @throws io.silkkv.engine.api.FormatTooNewException when a newer release wrote it
   * @throws io.silkkv.engine.api.FormatTooOldException when this release has forgotten its format
   */
  public static SSTableReader open(
      ReadableFile file, String name, long cacheId, BlockCache cache, IoClass why) {
    return open(file, name, cacheId, cache, why, Listing.NONE);
  }

  /** Opens a table of a tree. */
  public static SSTableReader open(
      ReadableFile file,
      String name,
      long cacheId,
      BlockCache cache,
      IoClass why,
      Listing listing) {
    BlockFile blocks = new BlockFile(file, name);
    try {
      return new SSTableReader(blocks, cacheId, cache, why, listing);
    } catch (EngineException e) {
      cache.releaseId(cacheId);
      try {
        blocks.close();
      } catch (EngineException closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  /** The name given when it was opened. */
  public String name() {
    return file.name();
  }

  /** Whether an entry has a TTL. */
  public boolean hasExpiring() {
    return footer.version() == SSTableFormat.EXPIRING_VERSION
        || footer.version() == SSTableFormat.EXPIRING_REFERRING_VERSION;
  }

  /** Whether it was written by {@link SSTableWriter#forIngest}. */
  public boolean isForIngest() {
    return footer.version() == SSTableFormat.INGEST_VERSION;
  }

  /** What readers add to the sequences in the file. */
  long sequenceShift() {
    return sequenceShift;
  }

  /** What the table holds. */
  public SSTableProperties properties() {
    return properties;
  }

  /** Last keys of the partitions of its index, each of which stands for about as many bytes. */
  public List<Slice> partitionEnds() {
    List<Slice> ends = new ArrayList<>();
    for (int at = 0; at < top.size(); at++) {
      ends.add(top.get(at).lastKey());
    }
    return ends;
  }

  /**
   * The part of the data that lies in {@code [start, end)}, from 0 to 1, exact to a block.
   *
   * @param why class of the reads: an index partition for each end that is within the table
   */
  public double shareOf(Slice start, Slice end, IoClass why) {
    return (double) (offsetOf(end, why) - offsetOf(start, why)) / footer.dataEnd();
  }

  private long offsetOf(Slice key, IoClass why) {
    if (key.compareTo(properties.smallest()) <= 0) {
      return 0;
    }
    if (key.compareTo(properties.largest()) > 0) {
      return footer.dataEnd();
    }
    IndexIterator index = new IndexIterator(this, new CachedBlocks(this, Kind.META, why));
    try {
      index.seek(key, Long.MAX_VALUE);
      return index.valid() ? index.handle().offset() : footer.dataEnd();
    } finally {
      index.leave();
    }
  }

  /** Whether {@link #keepIndexes} or {@link #loadIndexes} has been called. */
  public boolean hasOfferedIndexes() {
    return indexesOffered;
  }

  /**
   * Offers the filters and indexes of a table that was just written to the cache.
   *
   * @param written see {@link SSTableWriter#indexes}
   * @param why class of the read, if the cache has no space for the dictionary
   */
  public void keepIndexes(Slice written, IoClass why) {
    indexesOffered = true;
    for (BlockHandle handle : indexBlocks()) {
      int start = written.offset() + (int) (handle.offset() - footer.dataEnd());
      blocks.take(handle, Kind.PRELOADED_META, written.array(), start, why).release();
    }
  }

  /**
   * Reads the filters and indexes that the cache lacks, many per request and as class WARM, while
   * it has space for them. Ends at the first damage, which a reader or the scrub will report.
   *
   * @param stopped asked for every block
   */
  public void loadIndexes(BooleanSupplier stopped) {
    indexesOffered = true;
    var window =
        new ReadAheadBlocks(file, footer.top(), ReadAheadBlocks.WINDOW_BYTES, IoClass.WARM);
    try {
      for (BlockHandle handle : indexBlocks()) {
        if (stopped.getAsBoolean() || !cache.hasSpaceForIndexes()) {
          return;
        }
        if (!blocks.has(handle)) {
          window.keep(handle, Kind.PRELOADED_META, blocks).release();
        }
      }
    } catch (CorruptionException e) {
      LOG.warn("not all indexes of an SST file are loaded: {}", e.getMessage());
    }
  }

  /** All that a lookup needs before its data block, in the order of the file. */
  private List<BlockHandle> indexBlocks() {
    List<BlockHandle> handles = new ArrayList<>();
    if (footer.hasDictionary()) {
      handles.add(footer.dictionaryHandle());
    }
    for (int at = 0; footer.hasFilters() && at < top.size(); at++) {
      handles.add(Objects.requireNonNull(top.get(at).filter()));
    }
    for (int at = 0; at < top.size(); at++) {
      handles.add(top.get(at).index());
    }
    return handles;
  }

  /** Bytes of heap that the table holds while it is open, outside of the cache. */
  public long memoryBytes() {
    return BASE_BYTES
        + top.memoryBytes()
        + properties.ranges().heapBytes()
        + properties.smallest().length()
        + properties.largest().length();
  }

  /**
   * The newest entry of a key that is not newer than {@code sequence}; null when there is none.
   *
   * @param why class of the reads, if any are needed
   */
  public @Nullable LookupResult get(Slice key, long sequence, IoClass why) {
    try (TableLookup lookup = lookup(why)) {
      return lookup.find(key, sequence);
    }
  }

  /** {@link #get} that reads no file; {@link LookupResult#UNKNOWN} when it would have to. */
  public @Nullable LookupResult probe(Slice key, long sequence) {
    try (TableLookup lookup = new TableLookup(this, IoClass.CLIENT_READ, true)) {
      return lookup.find(key, sequence);
    }
  }

  /**
   * A value of this blob file, for the caller to keep.
   *
   * @param key of the entry that holds the reference
   * @return null when only the file has it and must not be read
   */
  public @Nullable Slice blob(Slice key, BlobReference reference, BlobAccess access, IoClass why) {
    return blob(key, reference, access, why, null);
  }

  /** Reads a value through a window of this file, if there is one. */
  @Nullable Slice blob(
      Slice key,
      BlobReference reference,
      BlobAccess access,
      IoClass why,
      @Nullable BlobWindow window) {
    BlockHandle handle = new BlockHandle(reference.offset(), reference.blockBytes());
    if (handle.offset() < 0 || handle.end() > footer.dataEnd()) {
      throw file.corrupt(-1, "a value cannot be at " + handle);
    }
    boolean caching = access == BlobAccess.CACHING;
    Block cached = caching && window == null ? null : blocks.cached(handle);
    BlobWindow ahead = cached == null && window != null && window.moveTo(handle) ? window : null;
    if (cached == null && caching) {
      cached = ahead == null ? blocks.get(handle, Kind.DATA, why) : ahead.keep(handle, blocks);
    }
    if (cached == null && access == BlobAccess.MEMORY_ONLY) {
      return null;
    }
    BlockIterator entry = new BlockIterator(file.name());
    try {
      if (cached == null) {
        entry.open(
            ahead == null ? file.readBlock(handle, why) : ahead.contents(handle), handle.offset());
      } else {
        entry.open(cached, handle.offset());
      }
      entry.seekToFirst();
      if (!entry.keyEquals(key) || entry.value().length() != reference.valueBytes()) {
        throw file.corrupt(handle.offset(), "this is not the value that was referred to");
      }
      return cached == null ? entry.value() : entry.valueCopy();
    } finally {
      entry.leave();
    }
  }

  /**
   * For several keys; best in order. To be closed.
   *
   * @param why class of the reads
   */
  public TableLookup lookup(IoClass why) {
    return new TableLookup(this, why, false);
  }

  /**
   * False when the filter says that no key of {@code [lower, upper)} is here, because all of them
   * would have a prefix that no key of the table has.
   *
   * @param why class of the reads
   */
  public boolean mayHoldRange(Slice lower, Slice upper, IoClass why) {
    Slice prefix = properties.prefixes().ofRange(lower, upper);
    if (prefix == null || !footer.hasFilters()) {
      return true;
    }
    long hash = BloomFilter.hash(prefix);
    int first = top.find(lower, Long.MAX_VALUE);
    for (int at = first; at < top.size(); at++) {
      BlockHandle filter = top.get(at).filter();
      if (filter == null || at - first >= MAX_PREFIX_PARTITIONS || passes(at, filter, hash, why)) {
        return true;
      }
      if (top.get(at).lastKey().compareTo(upper) >= 0) {
        return false;
      }
    }
    return false;
  }

  private boolean passes(int partition, BlockHandle handle, long hash, IoClass why) {
    Block filter = Objects.requireNonNull(blocks.filter(partition, handle, why, false));
    try {
      return passes(filter, handle, hash);
    } finally {
      filter.release();
    }
  }

  /**
   * A new iterator, without position.
   *
   * @param why class of its reads
   * @param fillCache true for cursors, which use the cache as {@link ScanBlocks} says. False for
   *     whoever reads long runs once: 256 KiB per read, past the cache
   */
  public InternalIterator iterator(IoClass why, boolean fillCache) {
    return fillCache
        ? new TableIterator(
            this, hidden, new CachedBlocks(this, Kind.META, why), new ScanBlocks(this, why))
        : new TableIterator(
            this,
            hidden,
            new ReadAheadBlocks(file, footer.top(), ReadAheadBlocks.WINDOW_BYTES, why),
            readAhead(why, ReadAheadBlocks.WINDOW_BYTES));
  }

  /**
   * Reads all blocks past the cache, as class SCRUB, and checks data against indexes, filters and
   * properties.
   *
   * @param stopped asked for every block; nothing is read any more soon after it turns true
   * @return false when it was stopped
   */
  public boolean verify(BooleanSupplier stopped) {
    if (!new TableVerifier(this, IoClass.SCRUB, stopped, (key, value) -> {}).run()) {
      return false;
    }
    // These parts are in memory, but the next start or split reads them again.
    Footer stored = readFooter(file, IoClass.SCRUB);
    if (stored.propertiesHandle().length() <= LargeBlock.PIECE_BYTES) {
      file.readBlock(stored.propertiesHandle(), IoClass.SCRUB);
    } else {
      new LargeBlock(file, stored.propertiesHandle(), IoClass.SCRUB).finish();
    }
    file.readBlock(stored.topHandle(), IoClass.SCRUB);
    if (stored.hasDictionary()) {
      file.readBlock(stored.dictionaryHandle(), IoClass.SCRUB);
    }
    return true;
  }

  /** {@link #verify(BooleanSupplier)} that also shows each key and value, valid during the call. */
  public void verify(IoClass why, BiConsumer<Slice, Slice> entries) {
    boolean _ = new TableVerifier(this, why, () -> false, entries).run();
  }

  /**
   * Drops the table's blocks from the cache and closes the file. Data blocks whose index is not in
   * the cache are not looked for: they are as cold as it is and leave by themselves.
   */
  @Override
  public void close() {
    if (!cache.releaseId(cacheId)) {
      // Another engine reads the same file through a hard link.
      file.close();
      return;
    }
    BlockIterator entries = new BlockIterator(file.name());
    try {
      for (int at = 0; at < top.size(); at++) {
        TopIndex.Partition partition = top.get(at);
        Block index = blocks.cached(partition.index());
        if (index != null) {
          entries.open(index, partition.index().offset());
          for (entries.seekToFirst(); entries.valid(); entries.next()) {
            blocks.remove(handleAt(entries));
          }
          blocks.remove(partition.index());
        }
        if (partition.filter() != null) {
          blocks.remove(partition.filter());
        }
        letOthersRun();
      }
      if (footer.hasDictionary()) {
        blocks.remove(footer.dictionaryHandle());
        cache.forgetDerived(cacheId);
      }
    } finally {
      entries.leave();
      file.close();
    }
  }

  /**
   * To forget thousands of blocks takes milliseconds, and some systems let a busy thread go on for
   * 4 ms while short work waits for its processor.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  private static void letOthersRun() {
    Thread.yield();
  }

  /** The value of an entry of kind {@code REFERENCE}, with the number of its file. */
  Slice referenceAt(BlockIterator entry) {
    try {
      BlobReference stored = BlobReference.decode(entry.value());
      long file = blobFiles.isEmpty() ? stored.file() : blobFiles.get((int) stored.file());
      return stored.inFile(file).encode();
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw entry.corruptEntry("no reference to a blob file: " + e.getMessage());
    }
  }

  /** Where its blocks are. */
  TableBlocks blocks() {
    return blocks;
  }

  TopIndex top() {
    return top;
  }

  Footer footer() {
    return footer;
  }

  /** A block past the cache. */
  Slice uncachedBlock(BlockHandle handle, IoClass why) {
    return file.readBlock(handle, why);
  }

  BlobWindow blobWindow(IoClass why) {
    return new BlobWindow(file, footer.dataEnd(), why);
  }

  /** Data blocks past the cache. */
  ReadAheadBlocks readAhead(IoClass why, int firstWindowBytes) {
    return new ReadAheadBlocks(file, footer.dataEnd(), firstWindowBytes, why);
  }

  /** Whether a filter lets a hash pass. */
  boolean passes(Block filter, BlockHandle handle, long hash) {
    return passes(Slice.wrap(filter.array(), filter.offset(), filter.length()), handle, hash);
  }

  /** Whether a filter lets a hash pass. */
  boolean passes(Slice filter, BlockHandle handle, long hash) {
    try {
      return BloomFilter.mayContain(filter, hash);
    } catch (IllegalArgumentException e) {
      throw file.corrupt(handle.offset(), "in the filter: " + e.getMessage());
    }
  }

  /** The handle that an index entry holds. */
  BlockHandle handleAt(BlockIterator position) {
    BlockHandle handle;
    try {
      handle = position.handle();
    } catch (IllegalArgumentException e) {
      throw position.corruptEntry("in the index: " + e.getMessage());
    }
    if (handle.end() > footer.dataEnd()) {
      throw position.corruptEntry("index names a block outside of the data: " + handle);
    }
    return handle;
  }

  /** The error that an index does not reach the key at which it should end. */
  CorruptionException endsEarly(TopIndex.Partition partition) {
    return file.corrupt(
        partition.index().offset(), "the index ends before its partition's last key");
  }

  /** The dictionary, ready for use. It is read as an index is, and few are kept ready. */
  private ZstdDictDecompress dictionary(IoClass why) {
    return cache.derived(
        cacheId,
        ZstdDictDecompress.class,
        () -> {
          BlockHandle handle = footer.dictionaryHandle();
          Block block = blocks.get(handle, Kind.META, why);
          try {
            int end = block.offset() + block.length();
            return new ZstdDictDecompress(Arrays.copyOfRange(block.array(), block.offset(), end));
          } catch (IllegalStateException | ZstdException e) {
            throw file.corrupt(handle.offset(), "in the dictionary: " + e.getMessage());
          } finally {
            block.release();
          }
        });
  }

  private static Footer readFooter(BlockFile file, IoClass why) {
    long size = file.size();
    if (size < SSTableFormat.FOOTER_BYTES) {
      throw file.corrupt(-1, "too short for an SST file: " + size + " bytes");
    }
    byte[] bytes = new byte[SSTableFormat.FOOTER_BYTES];
    file.read(size - bytes.length, bytes, 0, bytes.length, why);
    return Footer.decode(bytes, file.name(), size);
  }

  private static SSTableProperties readProperties(BlockFile file, BlockHandle handle, IoClass why) {
    try {
      if (handle.length() <= LargeBlock.PIECE_BYTES) {
        ByteSource block = ByteSource.of(file.readBlock(handle, why).toByteBuffer());
        return SSTableProperties.decode(block, file.size());
      }
      LargeBlock block = new LargeBlock(file, handle, why);
      SSTableProperties properties = SSTableProperties.decode(block, file.size());
      block.finish();
      return properties;
    } catch (IllegalArgumentException e) {
      throw file.corrupt(handle.offset(), "in the properties: " + e.getMessage());
    }
  }
}
