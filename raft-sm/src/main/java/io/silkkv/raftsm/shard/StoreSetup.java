package io.silkkv.raftsm.shard;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.SessionOptions;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * What the stores of a node share.
 *
 * @param shardsDirectory holds a directory for each shard, named by its id
 * @param fatal told when an engine cannot go on
 */
public record StoreSetup(
    FileSystem files,
    Path shardsDirectory,
    EngineOpener opener,
    EngineMerger merger,
    SessionOptions sessions,
    BiConsumer<String, Throwable> fatal) {
  CheckpointSwap directories(long shardId) {
    return new CheckpointSwap(files, shardsDirectory.resolve(Long.toString(shardId)));
  }
}
