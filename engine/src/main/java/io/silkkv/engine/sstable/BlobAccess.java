package io.silkkv.engine.sstable;

/** How a value is taken from a blob file. Each way looks in the block cache first. */
public enum BlobAccess {
  /** It is in the cache afterwards. */
  CACHING,
  /** For those who read much, once. */
  PAST_CACHE,
  /** No file is read. */
  MEMORY_ONLY
}
