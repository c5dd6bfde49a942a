package io.silkkv.ops.chaos.nemesis;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.LostShards;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes as nemeses see them: who may touch which, which are meant to run, and what went wrong
 * with them. A node that ends though nobody asked for it is a finding, and is started again, as
 * whatever runs nodes would do. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
  private static final long WATCH_MILLIS = 250;

  /** A machine that is busy with other work starts a node in minutes; one that hangs stays away. */
  private static final Duration READY_LIMIT = Duration.ofMinutes(5);

  private static final Duration ADMIN_DEADLINE = Duration.ofSeconds(3);
  private static final Duration DECISION_DEADLINE = Duration.ofSeconds(15);
  private static final Duration LOSS_PERIOD = Duration.ofSeconds(2);
  private static final String NAME = "nodes";

  private final ChaosCluster cluster;
  private final AdminClient admin;
  private final AdminClient patientAdmin;
  private final LongSupplier nanoClock;
  private final ScheduledExecutorService watch;

  /** Nodes that a nemesis has for itself. */
  @GuardedBy("this")
  private final Set<String> claimed = new HashSet<>();

  /** Starts of each node, so that statistics of different processes are not mixed up. */
  @GuardedBy("this")
  private final Map<String, Integer> starts = new HashMap<>();

  @GuardedBy("this")
  private final List<Incident> incidents = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable ShardMap firstMap;

  /** For one periodic task only. */
  private final LostShards lostShards = new LostShards();

  private volatile boolean lostShard;

  /** Watches from now on; the cluster runs. */
  public Supervisor(ChaosCluster cluster, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.nanoClock = nanoClock;
    List<String> addresses = cluster.nodes().stream().map(cluster::adminAddress).toList();
    this.admin = new AdminClient(addresses, ADMIN_DEADLINE, cluster.adminCredentials());
    this.patientAdmin = new AdminClient(addresses, DECISION_DEADLINE, cluster.adminCredentials());
    this.watch =
        Executors.newScheduledThreadPool(
            2, new ThreadFactoryBuilder().setNameFormat("chaos-watch").setDaemon(true).build());
    var _ =
        watch.scheduleWithFixedDelay(
            this::restartEnded, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
    var unusedToo =
        watch.scheduleWithFixedDelay(
            this::pollForLoss, 0, LOSS_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
  }

  public ChaosCluster cluster() {
    return cluster;
  }

  AdminClient admin() {
    return admin;
  }

  /** For decisions, which take many round trips over links that may be slow. */
  AdminClient patientAdmin() {
    return patientAdmin;
  }

  /** Takes nodes for one nemesis; false when another one has one of them. */
  synchronized boolean claim(List<String> nodes) {
    if (!Collections.disjoint(nodes, claimed)) {
      return false;
    }
    claimed.addAll(nodes);
    return true;
  }

  /** Gives nodes back. */
  synchronized void release(List<String> nodes) {
    claimed.removeAll(nodes);
  }

  /** How often a node was started since the beginning. */
  public synchronized int starts(String node) {
    return starts.getOrDefault(node, 0);
  }

  /** Starts a claimed node. */
  void begin(String node) throws IOException, InterruptedException {
    countStart(node);
    cluster.begin(node);
  }

  /** Starts a claimed node that has no data. */
  void join(String node) throws IOException {
    countStart(node);
    cluster.joins().orElseThrow().join(node);
  }

  private synchronized void countStart(String node) {
    starts.merge(node, 1, Integer::sum);
  }

  /** Waits until a claimed node is ready; that it does not come is a finding. */
  void awaitReady(String node) throws IOException, InterruptedException {
    long end = nanoClock.getAsLong() + READY_LIMIT.toNanos();
    while (!lostShard) {
      try {
        cluster.awaitReady(node, LOSS_PERIOD);
        return;
      } catch (OpsException e) {
        if (!cluster.isAlive(node) || nanoClock.getAsLong() - end > 0) {
          startOver(node, e);
          return;
        }
      }
    }
  }

  private void startOver(String node, OpsException why) throws IOException, InterruptedException {
    boolean hangs = cluster.isAlive(node);
    finding(
        node
            + " did not come back"
            + (hangs
                ? " within "
                    + READY_LIMIT.toMinutes()
                    + " minutes\nIt "
                    + cluster.lastWords(node)
                    + "\n"
                    + threads(node)
                : ": " + why.getMessage()));
    if (hangs) {
      cluster.kill(node);
    }
    begin(node);
  }

  private String threads(String node) throws InterruptedException {
    try {
      return cluster.threads(node);
    } catch (IOException | OpsException e) {
      return "It did not tell what its threads do: " + e.getMessage();
    }
  }

  /** Stops a claimed node; that it does not end well is a finding. */
  void stop(String node) throws IOException, InterruptedException {
    if (!cluster.stop(node)) {
      finding(node + " was asked to stop and did not end cleanly: " + cluster.lastWords(node));
    }
  }

  private synchronized void restartEnded() {
    for (String node : cluster.nodes()) {
      if (!claimed.contains(node) && !cluster.isAlive(node)) {
        try {
          note(
              new Finding(
                  NAME,
                  node + " ended though nobody asked it to",
                  List.of(cluster.lastWords(node))));
          begin(node);
        } catch (IOException | RuntimeException e) {
          LOG.warn("{} could not be started again", node, e);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private void pollForLoss() {
    List<GroupStatus> all = new ArrayList<>();
    for (String node : cluster.nodes()) {
      Optional<List<GroupStatus>> groups = groups(node);
      if (groups.isEmpty()) {
        all.clear();
        break;
      }
      all.addAll(groups.get());
    }
    noteLoss(lostShards.look(all, nanoClock.getAsLong()));
  }

  private synchronized void noteLoss(List<Finding> findings) {
    if (!lostShard) {
      for (Finding finding : findings) {
        note(finding);
        lostShard = true;
      }
    }
  }

  /** Whether a shard is gone for good. Waiting for nodes or for its keys is useless then. */
  public boolean hasLostShard() {
    return lostShard;
  }

  /** Something went wrong with a node. */
  synchronized void finding(String text) {
    int line = text.indexOf('\n');
    note(
        line < 0
            ? Finding.of(NAME, text)
            : new Finding(NAME, text.substring(0, line), List.of(text.substring(line + 1))));
  }

  @GuardedBy("this")
  private void note(Finding finding) {
    incidents.add(new Incident(nanoClock.getAsLong(), finding));
  }

  /** What went wrong so far. */
  public synchronized List<Incident> incidents() {
    return List.copyOf(incidents);
  }

  /** The node that leads a shard, when somebody knows. */
  Optional<String> leader(long shard) {
    try {
      return admin.leader(shard);
    } catch (OpsException e) {
      // Nobody answers, which is no surprise here.
      return Optional.empty();
    }
  }

  /** Ids of the data shards. */
  List<Long> shards() {
    return map().map(ShardMap::shards).orElse(List.of()).stream().map(Shard::shardId).toList();
  }

  /** The newest map; empty when nobody answers. */
  Optional<ShardMap> map() {
    try {
      return Optional.of(admin.map().shards());
    } catch (OpsException e) {
      return Optional.empty();
    }
  }

  /** The map before any nemesis changed it: the one that the first caller passes. */
  synchronized ShardMap firstMap(ShardMap now) {
    if (firstMap == null) {
      firstMap = now;
    }
    return firstMap;
  }

  /** The groups that run on a node; empty when it does not answer. */
  Optional<List<GroupStatus>> groups(String node) {
    try {
      return Optional.of(admin.groups(cluster.adminAddress(node)));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  /** Waits until all nodes are ready. */
  public void awaitAll() throws IOException, InterruptedException {
    for (String node : cluster.nodes()) {
      awaitReady(node);
    }
  }

  /** From now on nodes may end. Idempotent. */
  public void end() {
    watch.shutdownNow();
    admin.close();
    patientAdmin.close();
  }

  @Override
  public void close() {
    end();
  }
}
