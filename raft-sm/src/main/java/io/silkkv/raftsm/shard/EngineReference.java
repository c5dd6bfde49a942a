package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.RangeEstimate;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.IoClass;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The engine as others see it: the same object for the life of a replica, while the engine behind
 * it is replaced when a checkpoint is installed. It cannot write, rotate or close: only the log may
 * do that. Thread-safe.
 */
final class EngineReference implements StorageEngine {
  private volatile @Nullable StorageEngine current;

  /** Set before the first read. */
  private volatile Consumer<CorruptionException> damaged = cause -> {};

  /** Sets who learns of the corruption that a reader hits. */
  void tellDamage(Consumer<CorruptionException> listener) {
    damaged = listener;
  }

  void set(@Nullable StorageEngine engine) {
    current = engine;
  }

  /** Asks the current engine; asks the next one when the first was closed in the middle. */
  @SuppressWarnings("ReferenceEquality")
  private <T extends @Nullable Object> T ask(Function<StorageEngine, T> question) {
    StorageEngine engine = current;
    while (engine != null) {
      try {
        return question.apply(engine);
      } catch (CorruptionException cause) {
        damaged.accept(cause);
        throw cause;
      } catch (EngineClosedException closed) {
        StorageEngine next = current;
        if (next == engine) {
          throw closed;
        }
        engine = next;
      }
    }
    throw new EngineClosedException("the engine of a replica that is being replaced or stopped");
  }

  @Override
  public void write(WriteBatch batch, LogPosition position) {
    throw new IllegalStateException("only the log writes: propose a command instead");
  }

  @Override
  public CompletableFuture<LogPosition> rotate(byte[] attachment) {
    throw new IllegalStateException("only the log rotates: flush the replica instead");
  }

  @Override
  public void close() {
    throw new IllegalStateException("the replica closes its engine");
  }

  @Override
  public boolean wantsRotation() {
    return ask(StorageEngine::wantsRotation);
  }

  @Override
  public boolean acceptsWrites() {
    return ask(StorageEngine::acceptsWrites);
  }

  @Override
  public long writeRate() {
    // Without an engine, a proposal is refused for that reason.
    StorageEngine engine = current;
    return engine == null ? Long.MAX_VALUE : engine.writeRate();
  }

  @Override
  public void warm(List<Slice> keys) {
    StorageEngine engine = current;
    if (engine != null) {
      engine.warm(keys);
    }
  }

  @Override
  public boolean acceptsIngest() {
    return ask(StorageEngine::acceptsIngest);
  }

  @Override
  public boolean acceptsRangeDeletes() {
    // Without an engine, the proposal is refused for that reason.
    StorageEngine engine = current;
    return engine == null || engine.acceptsRangeDeletes();
  }

  @Override
  public boolean keepsVersions() {
    // Equal for all engines of a replica.
    StorageEngine engine = current;
    return engine == null || engine.keepsVersions();
  }

  @Override
  public @Nullable VersionedValue get(Slice key) {
    return this.<@Nullable VersionedValue>ask(engine -> engine.get(key));
  }

  @Override
  public List<@Nullable VersionedValue> getAll(List<Slice> keys, IntConsumer loaded) {
    return ask(engine -> engine.getAll(keys, loaded));
  }

  @Override
  public @Nullable VersionedValue stored(Slice key) {
    return this.<@Nullable VersionedValue>ask(engine -> engine.stored(key));
  }

  @Override
  public @Nullable Slice firstNewer(Slice start, Slice end, long sequence, long clock) {
    return this.<@Nullable Slice>ask(engine -> engine.firstNewer(start, end, sequence, clock));
  }

  @Override
  public @Nullable KeyMetadata metadata(Slice key) {
    return this.<@Nullable KeyMetadata>ask(engine -> engine.metadata(key));
  }

  @Override
  public boolean unchangedSince(Slice key, long sequence) {
    return ask(engine -> engine.unchangedSince(key, sequence));
  }

  @Override
  public Probe probe(Slice key) {
    return ask(engine -> engine.probe(key));
  }

  @Override
  public ReadView view() {
    return ask(StorageEngine::view);
  }

  @Override
  public ReadView view(IoClass why) {
    return ask(engine -> engine.view(why));
  }

  @Override
  public LogPosition applied() {
    return ask(StorageEngine::applied);
  }

  @Override
  public LogPosition flushed() {
    return ask(StorageEngine::flushed);
  }

  @Override
  public byte[] attachment() {
    return ask(StorageEngine::attachment);
  }

  @Override
  public LogPosition checkpoint(Path target) {
    return ask(engine -> engine.checkpoint(target));
  }

  @Override
  public PinnedTables pinTables() {
    return ask(StorageEngine::pinTables);
  }

  @Override
  public CompletableFuture<Void> trim(Slice start, Slice end) {
    return ask(engine -> engine.trim(start, end));
  }

  @Override
  public long bytesIn(Slice start, Slice end) {
    return ask(engine -> engine.bytesIn(start, end));
  }

  @Override
  public List<Slice> keysBySize(Slice start, Slice end, int count) {
    return ask(engine -> engine.keysBySize(start, end, count));
  }

  @Override
  public RangeEstimate estimate(Slice start, Slice end, int cuts) {
    return ask(engine -> engine.estimate(start, end, cuts));
  }

  @Override
  public EngineStats stats() {
    return ask(StorageEngine::stats);
  }
}
