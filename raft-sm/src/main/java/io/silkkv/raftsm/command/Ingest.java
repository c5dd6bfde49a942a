package io.silkkv.raftsm.command;

import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An atomic write whose data does not pass the log.
 *
 * @param id random. The shard remembers it as a session, so a repeat is not applied again
 * @param table staged on the replicas under that id; null for none
 * @param clear keys that are deleted first; null for none
 * @param floor the shard's sequence is raised to this first, so all later versions are larger
 */
public record Ingest(
    UUID id, @Nullable TableSummary table, WriteBatch.@Nullable DeleteRange clear, long floor) {
  /** Half of the sequences that a table can store. */
  public static final long MAX_FLOOR = 1L << 55;

  /**
   * @throws IllegalArgumentException when the floor is out of range
   */
  public Ingest {
    if (floor < 0 || floor > MAX_FLOOR) {
      throw new IllegalArgumentException("the version floor must be 0 to 2^55, not " + floor);
    }
  }
}
