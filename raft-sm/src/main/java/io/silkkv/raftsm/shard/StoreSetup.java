package io.silkkv.raftsm.shard;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.ApplyMemory;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.history.ChangeRecorder;
import io.silkkv.raftsm.runtime.Platform;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/**
 * What the stores of a node share.
 *
 * @param shardsDirectory holds a directory for each shard, named by its id
 * @param fatal told when an engine cannot go on
 * @param histories gives each new store its recorder, by the shard's id
 */
public record StoreSetup(
    FileSystem files,
    Path shardsDirectory,
    EngineOpener opener,
    EngineMerger merger,
    SessionOptions sessions,
    BiConsumer<String, Throwable> fatal,
    Platform platform,
    LongFunction<ChangeRecorder> histories,
    ApplyMemory memory) {
  /** For a node that has the heap of this process. */
  @SuppressWarnings("checkstyle:ParameterNumber")
  public StoreSetup(
      FileSystem files,
      Path shardsDirectory,
      EngineOpener opener,
      EngineMerger merger,
      SessionOptions sessions,
      BiConsumer<String, Throwable> fatal,
      Platform platform,
      LongFunction<ChangeRecorder> histories) {
    this(
        files,
        shardsDirectory,
        opener,
        merger,
        sessions,
        fatal,
        platform,
        histories,
        ApplyMemory.ofThisProcess());
  }

  /** For stores that no leader asks for the time, and nobody watches. */
  public StoreSetup(
      FileSystem files,
      Path shardsDirectory,
      EngineOpener opener,
      EngineMerger merger,
      SessionOptions sessions,
      BiConsumer<String, Throwable> fatal) {
    this(
        files,
        shardsDirectory,
        opener,
        merger,
        sessions,
        fatal,
        Platform.system(() -> 0),
        shardId -> ChangeRecorder.NONE);
  }

  CheckpointSwap directories(long shardId) {
    return new CheckpointSwap(files, shardsDirectory.resolve(Long.toString(shardId)));
  }
}
