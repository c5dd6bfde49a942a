package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.rebuild.CheckpointCopy;
import io.silkkv.engine.rebuild.EngineCopy;
import io.silkkv.engine.rebuild.RebuildRange;
import io.silkkv.engine.rebuild.UnreadableKeys;
import io.silkkv.engine.rebuild.ViewCopy;
import io.silkkv.engine.tools.CheckedDigest;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to make intact files from a checkpoint of a damaged store. The store goes on
 * meanwhile, and the log after the checkpoint is kept. Confined to the thread that began it.
 */
public final class StoreRebuild implements AutoCloseable {
  private final ReplicaStore store;
  private final StoreSetup setup;
  private final CheckpointSwap swap;
  private final Path directory;
  private final LogPosition position;
  private final ReadView view;
  private final CheckpointCopy own;

  /** After a split, tables and range tombstones also cover the keys of other shards. */
  private final RebuildRange keys;

  private EngineCopy patched;
  private @Nullable CheckpointCopy borrowed;

  /** The engine must take no write during the call. */
  StoreRebuild(ReplicaStore store, StoreSetup setup, StorageEngine engine, Slice start)
      throws IOException {
    this.store = store;
    this.setup = setup;
    this.swap = setup.directories(store.shardId());
    this.directory = swap.scratch(CheckpointSwap.FLAWED);
    this.position = engine.checkpoint(directory);
    this.own = new CheckpointCopy(setup.files(), directory, name -> {});
    Slice end = ShardState.decode(own.attachment(), setup.sessions()).end();
    this.keys = new RebuildRange(start, end == null ? own.allKeys().end() : end);
    this.view = engine.view(IoClass.TRANSFER);
    this.patched = own.patchedBy(new ViewCopy(view));
  }

  /** Takes unreadable keys from a peer's checkpoint, which the caller keeps open. Call it once. */
  public void patchBy(RemoteCheckpoint peer) throws IOException, InterruptedException {
    Path fetched = swap.scratch(CheckpointSwap.BORROWED);
    setup.files().createDirectories(fetched);
    for (String name : peer.names()) {
      if (!CheckedDigest.isTable(fetched.resolve(name))) {
        peer.fetch(name, fetched);
      }
    }
    borrowed = new CheckpointCopy(setup.files(), fetched, name -> peer.fetch(name, fetched));
    patched = patched.patchedBy(borrowed);
  }

  /** Whether a peer's checkpoint holds the same keys as this one. */
  public boolean matches(RemoteCheckpoint peer) {
    return peer.position().sequence() == position.sequence();
  }

  /**
   * The keys that are still unreadable.
   *
   * @param suspects where to look; everywhere if empty
   */
  public List<RebuildRange> unreadable(List<RebuildRange> suspects)
      throws IOException, InterruptedException {
    return UnreadableKeys.in(
        patched, suspects.isEmpty() ? List.of(keys) : RebuildRange.common(suspects, List.of(keys)));
  }

  /**
   * Gives the store intact files. The caller must then replay the log since the checkpoint.
   *
   * @param replayable whether the log holds all steps after an index; must not wait
   * @throws IOException when the store stays as it is
   */
  public void install(LongPredicate replayable) throws IOException {
    Path intact = directory;
    try {
      // After a read error that has passed, nothing needs rewriting.
      setup.opener().verify(intact);
    } catch (CorruptionException e) {
      intact = swap.scratch(CheckpointSwap.REBUILT);
      setup.opener().rebuilder().write(own, patched, keys, store.fileBytes(), intact);
      setup.opener().verify(intact);
    }
    store.rebuilds().goBackTo(intact, position.index(), replayable);
  }

  @Override
  public void close() throws IOException {
    try {
      view.close();
      own.close();
      if (borrowed != null) {
        borrowed.close();
      }
    } finally {
      store.rebuilds().end();
    }
  }
}
