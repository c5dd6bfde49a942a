package io.silkkv.raftsm.host;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.ApplyReadAhead;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.repair.PeerCopies;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.status.ReplicaListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * What the groups of a node share.
 *
 * @param served whether a peer fetches the shard or the shard set of a number from here, or did a
 *     moment ago
 * @param later runs tasks that may block after a delay
 * @param shardSetsChanged runs after each change of a shard set, before the event; must be quick
 * @param loggedBytes counts entries that are written to the logs
 * @param compressesEntries whether a leader compresses its entries; must not wait
 */
public record GroupEnvironment(
    FileSystem files,
    ShardStores stores,
    ReplicaOptions options,
    ReplicaListener listener,
    PeerCopies copies,
    LongPredicate served,
    LogLimits logLimits,
    Function<ReplicaThreads.Work, Executor> threads,
    Function<Duration, Executor> later,
    Runnable shardSetsChanged,
    LongSupplier nanoTime,
    InstantSource wallClock,
    LongAdder loggedBytes,
    BooleanSupplier compressesEntries) {
  GroupState.Setup stateSetup() {
    return new GroupState.Setup(
        options.unflushedLogBytes(),
        logLimits::entries,
        threads.apply(ReplicaThreads.Work.LOG_REPLAY),
        threads.apply(ReplicaThreads.Work.SNAPSHOT),
        new ApplyReadAhead.Readers(
            threads.apply(ReplicaThreads.Work.READ_AHEAD), options.diskReaders()),
        nanoTime);
  }
}
