package io.silkkv.engine.api;

/**
 * What an fsync costs a volume beside the file's own pages.
 *
 * @param commitBytes of metadata, which the file system writes when a file has grown or a directory
 *     has changed
 * @param commitRequests for that metadata, with any flush of the device's cache
 * @param flushRequests of an fsync that changes no metadata: 1 if the device has a volatile cache,
 *     else 0
 */
public record SyncCost(int commitBytes, int commitRequests, int flushRequests) {
  /** For a file system of which nothing is known: one page of metadata. */
  public static final SyncCost UNKNOWN = new SyncCost(4096, 1, 0);
}
