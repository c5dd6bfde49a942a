package io.silkkv.ops.bench.generator;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.ClosedLoop;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.LoadValues;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.EtcdSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * The worker with a system's client; it stays warm between rounds. Its oracle lives as long as it
 * does, so that a read is checked against the writes of all rounds.
 */
public final class LoadGenerator {

  private static final long VALUE_SEED = 7;
  private static final double INCOMPRESSIBLE = 1;

  /** The oracle keeps a few hundred bytes for each key that it samples. */
  private static final int MAX_SAMPLED_KEYS = 100_000;

  private static final double MAX_EXTRA_SECONDS = 3600;

  /** No answer after the last deadline could change the statistics of a flood. */
  private static final LoadLimits FLOOD_LIMITS =
      new LoadLimits(
          LoadLimits.DEFAULT.lateness(), LoadLimits.DEFAULT.latenessShare(), PeerRetries.DEADLINE);

  /** The worker as its parent calls it. */
  public interface Calls {
    /** Puts so many keys once, the first time all of them, so that each get finds a value. */
    void fill(int keys, int inFlight) throws IOException, InterruptedException;

    /** Waits for a leader of the lowest keys, and returns its end point. */
    String leader() throws IOException, InterruptedException;

    /**
     * @param extended whether the load goes on until {@link #end} is called, for an hour at most
     */
    void begin(Drive drive, boolean extended) throws IOException, InterruptedException;

    /** Waits for the end of the load. */
    LoadResult end() throws IOException, InterruptedException;

    /** Replaces the client by one that remembers no fault. */
    void reconnect() throws IOException, InterruptedException;

    /** From now on so many separate clients take turns. */
    void useClients(int count) throws IOException, InterruptedException;

    /** Runs an open loop, and counts each of its phases apart. */
    Flood flood(Drive drive) throws IOException, InterruptedException;
  }

  /**
   * @param steps one for each phase
   */
  public record Flood(List<StepTally.Step> steps, long wrongReads) {}

  private final WorkerLoop.Parent parent;
  private final String system;
  private final List<String> endpoints;
  private final String keyPrefix;
  private final ClusterLoad load;
  private final Oracle oracle;

  private ClusterTarget target;

  /** Takes the load: {@link #target}, its batches, or a group of clients that includes it. */
  private AsyncLoadTarget clients;

  private long nextOperation;
  private @Nullable Running running;

  /**
   * Who sends the load.
   *
   * @param system one of {@link ClusterSystem#PEERS}, or SilkKV by any name of {@link SilkVariants}
   * @param keyPrefix of its keys, which nobody else writes
   */
  public record Client(String system, String keyPrefix) {}

  public LoadGenerator(
      WorkerLoop.Parent parent, Client client, List<String> endpoints, ClusterLoad load)
      throws IOException, InterruptedException {
    this.parent = parent;
    this.load = load;
    this.oracle = oracle(client.keyPrefix(), load);
    this.system = client.system();
    this.endpoints = endpoints;
    this.keyPrefix = client.keyPrefix();
    this.target = connect();
    this.clients = batching(target);
  }

  private AsyncLoadTarget batching(ClusterTarget client) {
    return load.batch() == 1 ? client : new BatchingTarget(client, keyPrefix, load);
  }

  private ClusterTarget connect() throws IOException, InterruptedException {
    if (EtcdSystem.NAMES.contains(system)) {
      return new EtcdTarget(endpoints, parent.nanoClock(), oracle::allowOldValues);
    } else if (system.equals("rheakv")) {
      return new RheaTarget(endpoints, load.splitAt(), oracle::allowOldValues);
    } else if (ClusterSystem.OVER_RESP.contains(system)) {
      return new RespTarget(endpoints.get(0), PeerRetries.DEADLINE);
    }
    Credentials credentials = Credentials.filesOf(parent.console().environment());
    return new SilkTarget(endpoints, credentials, system);
  }

  private static Oracle oracle(String keyPrefix, ClusterLoad load) {
    return new Oracle(
        KeyFormat.text(keyPrefix),
        new LoadValues(
            VALUE_SEED, load.cloud() == null ? INCOMPRESSIBLE : load.cloud().compressedShare()),
        1 + load.keys() / MAX_SAMPLED_KEYS);
  }

  public String leader() throws InterruptedException {
    return ClusterTarget.awaitLeader(target::leader, parent.nanoClock());
  }

  public void fill(int keys, int inFlight) throws InterruptedException {
    String _ = leader();
    LoadResult filled =
        new ClosedLoop(parent.nanoClock(), LoadLimits.DEFAULT)
            .run(
                Double.POSITIVE_INFINITY,
                keys,
                OperationSource.fill(load.valueBytes()),
                Driver.async(load.batch() == 1 ? target.forFilling() : clients, inFlight),
                oracle,
                LoadProgress.Listener.untilAnError());
    if (!filled.firstErrors().isEmpty()) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "not every key could be put: " + filled.firstErrors().get(0));
    }
    oracle.alwaysPresent(load.keys());
  }

  public void begin(Drive drive, boolean extended) {
    running = new Running(drive, extended);
    new Thread(running.result, "load").start();
  }

  public LoadResult end() throws InterruptedException, ExecutionException {
    Running ending = Objects.requireNonNull(running);
    ending.mayEnd = true;
    LoadResult result = ending.result.get();
    nextOperation += result.count();
    return result;
  }

  public void reconnect() throws IOException, InterruptedException {
    target.close();
    target = connect();
    clients = batching(target);
  }

  public void useClients(int count) throws IOException, InterruptedException {
    List<ClusterTarget> all = new ArrayList<>(List.of(target));
    while (all.size() < count) {
      all.add(connect());
    }
    clients = new ClientGroup(all);
  }

  public Flood flood(Drive drive) throws InterruptedException {

    StepTally tally = new StepTally(drive.phases(), parent);
    LoadResult result = run(drive, drive.seconds(), FLOOD_LIMITS, tally);
    nextOperation += result.count();
    return new Flood(tally.steps(), result.oracle().mismatches());
  }

  private LoadResult run(
      Drive drive, double seconds, LoadLimits limits, LoadProgress.Listener listener)
      throws InterruptedException {
    OperationSource source = load.operations(drive.op()).startingAt(nextOperation);
    return drive.run(parent.nanoClock(), seconds, limits, source, clients, oracle, listener);
  }

  /** A load on its own thread. */
  private final class Running implements LoadProgress.Listener {
    private final Drive drive;
    private final boolean extended;
    private final TailLimit limit;
    private final FutureTask<LoadResult> result = new FutureTask<>(this::call);
    private volatile boolean mayEnd;

    Running(Drive drive, boolean extended) {
      this.drive = drive;
      this.extended = extended;
      this.limit = new TailLimit(drive);
    }

    private LoadResult call() throws InterruptedException {
      return run(
          drive, drive.seconds() + (extended ? MAX_EXTRA_SECONDS : 0), LoadLimits.DEFAULT, this);
    }

    @Override
    public void progress(LoadProgress progress) {
      parent.progress(progress);
    }

    @Override
    public boolean isOver(double elapsedSeconds) {
      boolean over =
          extended && mayEnd && elapsedSeconds > drive.seconds() - (drive.isOpen() ? 1 : 0);
      return over || limit.isBroken();
    }

    @Override
    public void ended(OpKind kind, long due, long end, @Nullable Throwable error) {
      limit.count(end - due, error == null);
    }
  }
}
