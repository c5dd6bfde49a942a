package io.silkkv.resp;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scripts of one round at a time, and replaces its {@link LuaProcess} when that has ended.
 * It belongs to the thread that executes the round; only {@link #tick} and {@link #close} are for
 * others.
 */
final class ScriptWorker implements AutoCloseable {
  /** After this time in scripts, a round commits, and leaves its other jobs to the next one. */
  static final int SLICE_MILLIS = 100;

  /** After this time in scripts, a transaction is aborted, as it cannot be split. */
  static final int ROUND_SECONDS = 5;

  /** The pause after a process has failed to start. */
  static final int RETRY_SECONDS = 10;

  private static final Logger LOG = LoggerFactory.getLogger(ScriptWorker.class);

  private final boolean hasMemory;
  private final Path temporary;
  private final LongSupplier nanos;
  private final RandomGenerator seeds;
  private volatile @Nullable LuaProcess process;
  private volatile boolean closed;
  private long nextStartNanos;
  private long roundNanos;

  /**
   * @param hasMemory whether the gateway's memory has room for a process; if not, scripts fail
   */
  ScriptWorker(boolean hasMemory, Path temporary, LongSupplier nanos, RandomGenerator seeds) {
    this.hasMemory = hasMemory;
    this.temporary = temporary;
    this.nanos = nanos;
    this.seeds = seeds;
    this.nextStartNanos = nanos.getAsLong();
  }

  void beginRound() {
    roundNanos = 0;
  }

  boolean isSliceOver() {
    return roundNanos > TimeUnit.MILLISECONDS.toNanos(SLICE_MILLIS);
  }

  /** Aborts a round whose scripts have together taken too long. */
  void checkRound() {
    if (roundNanos > TimeUnit.SECONDS.toNanos(ROUND_SECONDS)) {
      throw new ScriptAborted(
          "and the others in its transaction ran for over " + ROUND_SECONDS + " s");
    }
  }

  LuaPipe.Message compile(Script script) {
    return process().run(Reply.array(Reply.bulk(script.source())), false, none -> Reply.NIL);
  }

  LuaPipe.Message run(
      Script script,
      List<String> keys,
      List<String> arguments,
      boolean resp3,
      Function<Args, Reply> commands) {
    LuaProcess lua = process();
    Reply request =
        Reply.array(
            Reply.bulk(script.source()),
            Reply.bulk(script.sha()),
            Reply.of(seeds.nextInt()),
            Reply.bulks(keys),
            Reply.bulks(arguments));
    long start = nanos.getAsLong();
    LuaPipe.Message result = lua.run(request, resp3, commands);
    roundNanos += nanos.getAsLong() - start;
    return result;
  }

  boolean hasProcess() {
    LuaProcess current = process;
    return current != null && current.isAlive();
  }

  private LuaProcess process() {
    if (hasProcess()) {
      return Objects.requireNonNull(process);
    } else if (!hasMemory) {
      throw Refusal.ownLimit(
          "ERR scripts are unavailable: Lua needs "
              + LuaProcess.MEMORY_MIB
              + " MiB beside the gateway's heap, so raise its memory limit");
    } else if (!closed && nanos.getAsLong() - nextStartNanos >= 0) {
      try {
        return LuaProcess.start(temporary, this::adopt);
      } catch (IOException failure) {
        nextStartNanos = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        LOG.warn(
            "Cannot start Lua, so scripts fail. If {} is read-only or mounted noexec, set"
                + " SILKKV_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY. The cause: {}",
            temporary,
            failure.toString());
      }
    }
    throw Refusal.ownLimit("ERR scripts are unavailable: Lua did not start, see the gateway's log");
  }

  private void adopt(LuaProcess launched) {
    process = launched;
    if (closed) {
      launched.kill();
    }
  }

  void tick() {
    LuaProcess current = process;
    if (current != null) {
      current.tick();
    }
  }

  @Override
  public void close() {
    closed = true;
    LuaProcess current = process;
    if (current != null) {
      current.kill();
    }
  }
}
