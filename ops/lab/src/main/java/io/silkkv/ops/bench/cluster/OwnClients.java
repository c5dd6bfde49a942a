package io.silkkv.ops.bench.cluster;

import io.silkkv.client.KvClient;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.LoadOp;
import io.silkkv.ops.bench.load.data.LoadValues;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.system.SilkVariants;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster of SilkKV with clients in this process, for loads whose calls a {@link LoadGenerator}
 * does not have. For one thread.
 */
public final class OwnClients {
  private static final int VALUE_BYTES = 256;

  private final BenchCluster cluster;
  private final Duration deadline;
  private final List<KvClient> clients = new ArrayList<>();

  /** Makes a call of a random number and a value. */
  @FunctionalInterface
  public interface Calls {
    CompletableFuture<?> call(long random, byte[] value);
  }

  private OwnClients(BenchCluster cluster, Duration deadline) {
    this.cluster = cluster;
    this.deadline = deadline;
  }

  /** Empty clusters on this machine's own hardware. */
  public static Environment<OwnClients> environment(
      SilkVariants variants, List<String> settings, List<String> splitAt, Duration deadline) {
    var clusters =
        new ClusterEnvironment(
            variants,
            settings,
            ClusterLoad.plain(1, VALUE_BYTES),
            splitAt,
            Prefill.NONE,
            Hardware.PLAIN);
    return (testbed, name) -> new OwnClients(clusters.start(testbed, name), deadline);
  }

  /** The client of this number, from 0. It lives as long as the cluster. */
  public KvClient client(int number) {
    while (clients.size() <= number) {
      KvClient client = KvClient.builder().endpoints(endpoints()).deadline(deadline).build();
      cluster.testbed().atEnd("a client", client::close);
      clients.add(client);
    }
    return clients.get(number);
  }

  public List<String> endpoints() {
    return cluster.system().endpoints();
  }

  private long nanos() {
    return cluster.testbed().bench().nanos();
  }

  /** Runs a load in which every operation is one of these calls. */
  public LoadResult drive(String what, Drive drive, Calls calls) throws InterruptedException {
    AsyncLoadTarget.Puts target =
        (scattered, value) ->
            calls.call(ByteBuffer.wrap(scattered).getLong(), value).thenAccept(done -> {});
    LoadResult load =
        drive.run(
            this::nanos,
            drive.seconds(),
            LoadLimits.DEFAULT,
            number -> LoadOp.put(number, VALUE_BYTES),
            target,
            new Oracle(KeyFormat.SCATTERED, new LoadValues(1, 1), Integer.MAX_VALUE),
            LoadProgress.Listener.none());
    cluster
        .testbed()
        .bench()
        .note(
            "%s: %.0f calls/s, p99 %.2f ms",
            what, load.rate(), load.worstMillis(OpStatistics::p99));
    return load;
  }
}
