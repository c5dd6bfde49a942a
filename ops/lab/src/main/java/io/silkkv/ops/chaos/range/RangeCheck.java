package io.silkkv.ops.chaos.range;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.IncidentLog;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** The range workload for a whole run, on slots that begin in three shards. */
public final class RangeCheck implements SideCheck {
  private static final Slots SLOTS = new Slots(8);
  private static final List<Integer> SPLIT_AT = List.of(3, 6);
  private static final int CALLERS = 4;

  /** Callers begin together at the multiples of this, so that they contend for their keys. */
  private static final Duration BEAT = Duration.ofMillis(70);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final ChaosCluster cluster;
  private final LongSupplier nanoClock;
  private final Ranges ranges;
  private final IncidentLog incidents;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "chaos-ranges"));

  /** Confined to the calling thread. */
  private final List<KvClient> clients = new ArrayList<>();

  /** Starts nothing yet. */
  public RangeCheck(ChaosCluster cluster, long seed, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.nanoClock = nanoClock;
    this.incidents = new IncidentLog(nanoClock);
    this.ranges = new Ranges(SLOTS, new SplittableRandom(seed), incidents::add);
  }

  @Override
  public void fill() {
    List<String> addresses = cluster.nodes().stream().map(cluster::adminAddress).toList();
    try (AdminClient admin = new AdminClient(addresses, TIMEOUT, cluster.adminCredentials())) {
      SPLIT_AT.forEach(slot -> split(admin, ByteString.copyFromUtf8(Slots.bound(slot))));
    }
  }

  private void split(AdminClient admin, ByteString at) {
    long end = nanoClock.getAsLong() + TIMEOUT.toNanos();
    for (ShardMap map = admin.map().shards();
        !map.find(at).start().equals(at);
        map = admin.map().shards()) {
      if (nanoClock.getAsLong() - end > 0) {
        incidents.add(Finding.of("availability", "a split does not end without any fault"));
        return;
      } else if (map.atRest(map.find(at).shardId())) {
        admin.splitShard(map.find(at).shardId(), at);
      }
      LockSupport.parkNanos(BEAT.toNanos());
    }
  }

  @Override
  public void start() {
    for (int i = 0; i < CALLERS; i++) {
      KvClient client =
          cluster
              .clientBuilder()
              .ioThreads(1)
              .deadline(Duration.ofSeconds(4))
              .attemptTimeout(Duration.ofSeconds(1))
              .build();
      int number = clients.size();
      clients.add(client);
      threads.execute(() -> callOn(number, new RangeCaller(client)));
    }
  }

  private void callOn(int number, RangeCaller caller) {
    while (!ranges.isJudged() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(BEAT.toNanos() - Math.floorMod(nanoClock.getAsLong(), BEAT.toNanos()));
      try {
        ranges.begin(number).ifPresent(caller::carryOut);
      } catch (RuntimeException e) {
        incidents.add(Finding.of("values", "a caller of ranges failed: " + e));
      }
    }
  }

  @Override
  public void finish() throws InterruptedException {
    ranges.stop();
    threads.shutdown();
    if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      incidents.add(
          Finding.of("availability", "ranges cannot be read or deleted without any fault"));
    } else if (ranges.committed() == 0) {
      incidents.add(Finding.of("availability", "no call on ranges got through"));
    }
  }

  @Override
  public List<Incident> incidents() {
    return incidents.all();
  }

  @Override
  public String summary() {
    return ranges.summary();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    clients.forEach(KvClient::close);
  }
}
