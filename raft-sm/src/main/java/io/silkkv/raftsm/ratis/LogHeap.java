package io.silkkv.raftsm.ratis;

import java.util.SplittableRandom;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Keeps the logs of a node's groups from filling its heap. The library holds all entries of the
 * file that a group is writing, and of the one before, whether anybody needs them or not: with
 * files of 8 MiB, twenty groups that are written to take more than a small node has. So files are
 * the smaller the more groups there are. Each group keeps the size that held when it was opened.
 *
 * <p>Each node also takes up to an eighth off the size, by its peer id. So replicas begin new files
 * at different entries, and a commit finds a follower that is not busy with that.
 */
final class LogHeap {
  /** The file that is written, and the one before. */
  private static final int FILES_IN_HEAP = 2;

  /** Part of the heap for the entries of all groups. */
  private static final int PART_OF_HEAP = 4;

  /** Beginning a new file takes a moment in which the group writes nothing. */
  private static final int SMALLEST_FILE_BYTES = 512 << 10;

  /** The most that a node takes off, as a part of the size. */
  private static final int STAGGERED_PART = 8;

  private final RaftProperties properties;
  private final int largestFileBytes;
  private final long heapBytes;
  private final int expectedGroups;

  /** From 0 to 1. */
  private final double stagger;

  /**
   * @param properties of the library, which reads them each time that it opens a group
   * @param largestFileBytes size of a file when the heap allows it
   * @param heapBytes that the process may have
   * @param expectedGroups that will be opened for certain
   */
  LogHeap(
      RaftProperties properties,
      int largestFileBytes,
      long heapBytes,
      int expectedGroups,
      String peerId) {
    this.properties = properties;
    this.largestFileBytes = largestFileBytes;
    this.heapBytes = heapBytes;
    this.expectedGroups = expectedGroups;
    this.stagger = new SplittableRandom(peerId.hashCode()).nextDouble();
  }

  /** Groups that are opened from now on share the heap with so many, themselves included. */
  void shareAmong(int groups) {
    int max = fileBytes(Math.max(groups, expectedGroups));
    int bytes = max - (int) (stagger * max / STAGGERED_PART);
    properties.set(RaftServerConfigKeys.Log.SEGMENT_SIZE_MAX_KEY, Integer.toString(bytes));
    properties.set(
        RaftServerConfigKeys.Log.SEGMENT_CACHE_SIZE_MAX_KEY,
        Long.toString((long) FILES_IN_HEAP * bytes));
  }

  int fileBytes(int groups) {
    long share = heapBytes / PART_OF_HEAP / FILES_IN_HEAP / Math.max(1, groups);
    return (int) Math.min(largestFileBytes, Math.max(SMALLEST_FILE_BYTES, share));
  }
}
