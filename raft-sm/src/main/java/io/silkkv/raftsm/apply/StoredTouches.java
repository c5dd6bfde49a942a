package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Intents;
import java.util.Set;

/**
 * Translates a shard's intents from and to the stored format of feature level 6, which has a put of
 * the whole value for each touch. No outcome depends on the format.
 *
 * <p>Engines keep their stored state on the heap, so these values have a {@linkplain
 * IntentMemory#tryStore limit} on a node. Beyond it, touches are stored as they are. A node of
 * level 6 cannot read that, but would hold each value twice, and run out of heap.
 *
 * <p>Not thread-safe: guarded by the mutex of the shard's store.
 */
final class StoredTouches {
  private final StorageEngine engine;
  private final IntentMemory memory;
  private boolean allNodesReadTouches;

  /** Of the touched values in the newest stored state. */
  private long storedBytes;

  StoredTouches(StorageEngine engine, IntentMemory memory) {
    this.engine = engine;
    this.memory = memory;
  }

  /** The log has shown that the cluster is at feature level 7. */
  void allowTouches() {
    allNodesReadTouches = true;
  }

  /**
   * Turns the puts of stored intents back into touches.
   *
   * @return whether the stored state is within the limit
   */
  boolean load(Intents intents) {
    long before = intents.touchedBytes();
    for (Intent intent : intents.all()) {
      intents.put(intent.withoutStoredValues(Set.copyOf(intent.reads()), engine::stored));
    }
    return reserve(intents.touchedBytes() - before);
  }

  /** What to store in place of the shard's intents. */
  Intents toStore(Intents intents) {
    release();
    if (allNodesReadTouches || intents.touchedBytes() == 0 || !reserve(intents.touchedBytes())) {
      return intents;
    }
    Intents whole = new Intents();
    whole.absorb(intents, 0);
    try {
      intents.all().forEach(intent -> whole.put(intent.withValues(engine::stored)));
      return whole;
    } catch (CorruptionException damaged) {
      // No node takes a copy of this shard, and the commit will report the damage.
      return intents;
    }
  }

  void release() {
    memory.releaseStored(storedBytes);
    storedBytes = 0;
  }

  private boolean reserve(long bytes) {
    boolean fits = memory.tryStore(bytes);
    storedBytes = fits ? bytes : 0;
    return fits;
  }
}
