package io.silkkv.raftsm.shard;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.group.ApplyReadAhead;
import io.silkkv.raftsm.group.GroupListener;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.group.StartingShardSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Stores, and solo groups over them, without Raft. */
public final class Stores {
  private static final GroupListener DEAF =
      new GroupListener() {
        @Override
        public void changed(String how) {}

        @Override
        public void split(long shardId, long newShardId) {}

        @Override
        public void failed(String what, Throwable cause) {
          throw new AssertionError(what, cause);
        }
      };

  private Stores() {}

  public static EngineOpener lsm(EngineResources resources) {
    return (directory, listener) ->
        LsmEngine.open(directory, EngineOptions.DEFAULTS, resources, listener);
  }

  public static StoreSetup setup(
      FileSystem files, Path shards, EngineOpener opener, SessionOptions sessions) {
    return new StoreSetup(
        files,
        shards,
        opener,
        (parts, target, position, attachment) -> {
          throw new AssertionError("nothing is merged here");
        },
        sessions,
        DEAF::failed);
  }

  public static StoreSetup setup(FileSystem files, EngineOpener opener) {
    return setup(files, Path.of("/data/shards"), opener, SessionOptions.DEFAULT);
  }

  /** Shard 7. */
  public static ReplicaStore open(StoreSetup setup) {
    ReplicaStore store = new ReplicaStore(7, setup);
    store.open(true);
    return store;
  }

  public static ReplicaStore open(EngineOpener opener) {
    return open(setup(new MemFileSystem(), opener));
  }

  /** A step of a shard that every entry touches. */
  public static ShardStep step(long term, long index) {
    return new ShardStep(index - 1, term, index);
  }

  /** Goes on from what its shard has flushed. It keeps no log. */
  public static GroupState solo(FileSystem files, ShardStores stores, long group)
      throws IOException {
    StartingShardSet start =
        StartingShardSet.read(new ShardSetFiles(files, group, List.of()), stores.newClaims());
    return new GroupState(
        start,
        start.shardSet().index(),
        index -> {
          throw new IOException("no log here");
        },
        DEAF,
        new GroupState.Setup(
            1L << 30,
            () -> Long.MAX_VALUE,
            Runnable::run,
            Runnable::run,
            ApplyReadAhead.Readers.NONE,
            () -> 0));
  }
}
