package io.silkkv.raftsm.transfer;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A replica that checkpoints can be taken of.
 *
 * @param engine its engine
 * @param damaged whether a part of it cannot be read: such a copy must not spread
 * @param lostRedundancy whether a voter of the shard does not answer, as far as this replica knows
 * @param flush makes everything applied durable, so that a checkpoint can include it
 */
public record CheckpointSource(
    StorageEngine engine,
    BooleanSupplier damaged,
    BooleanSupplier lostRedundancy,
    Supplier<CompletableFuture<LogPosition>> flush,
    FileCheck check) {
  /** Verifies a file of the engine by its name, and begins a repair if it is corrupt. */
  @FunctionalInterface
  public interface FileCheck {
    void run(String name) throws IOException;
  }
}
