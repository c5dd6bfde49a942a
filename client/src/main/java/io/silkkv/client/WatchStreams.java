package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.HostPort;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a client, and the nodes that serve them. Any node can, but one with a replica
 * needs no other. The {@link AttemptMonitor} says when a node is to be left. Confined to the I/O
 * thread, but for {@link #start} and {@link #execute}.
 */
final class WatchStreams {
  /** Time for a probe. A false alarm would cost a log entry for each watch that resumes. */
  private static final long LEAVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final CallContext context;
  private final Runnable keepTicking;
  private final ClientLoop loop;
  private final RouteCache routes;
  private final MapLoader loader;
  private final NodeStreams nodes;
  private final RetryPolicy retryPolicy;
  private final List<String> endpoints;

  /** Spreads clients over the replicas, and keeps the watches of each together. */
  private final int favourite;

  private final Set<WatchDriver> runs = new LinkedHashSet<>();
  private final Map<String, WatchStream> streams = new HashMap<>();

  /** By address, a stream on a retired connection. It keeps the watches that it serves. */
  private final Map<String, WatchStream> retired = new HashMap<>();

  /** Addresses that have failed, and when, counted in failures. Bounded by the known addresses. */
  private final Map<String, Long> failedAt = new HashMap<>();

  private long failures;
  private boolean wakeScheduled;

  /** Whether a stream's message may be overdue, so that the ticks must review them. */
  private boolean overdue;

  private boolean closed;

  /**
   * @param keepTicking makes the I/O thread call {@link #review}
   */
  WatchStreams(CallContext context, RetryPolicy retryPolicy, int favourite, Runnable keepTicking) {
    this.context = context;
    this.keepTicking = keepTicking;
    this.loop = context.loop();
    this.routes = context.routes();
    this.loader = context.loader();
    this.nodes = context.streams();
    this.retryPolicy = retryPolicy;
    this.endpoints = context.options().endpoints().stream().map(HostPort::toString).toList();
    this.favourite = favourite;
  }

  void start(WatchDriver run) {
    try {
      loop.execute(() -> {
        if (closed) {
          run.fail(new KvException.Closed(false));
        } else {
          runs.add(run);
          run.attempt();
        }
      });
    } catch (RejectedExecutionException ended) {
      throw new KvException.Closed(false);
    }
  }

  /** Runs a task on the I/O thread, unless that has ended. */
  void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException ended) {
      // All watches have failed before it.
    }
  }

  /** Runs a task after a wait that grows with the failures so far. */
  void later(int earlier, Runnable task) {
    loop.schedule(task, retryPolicy.jitterNanos(earlier));
  }

  /**
   * The stream to the node that has not failed for longest; between equals, to a reachable replica.
   */
  WatchStream choose(ByteString key) {
    loader.refreshIfOld();
    Set<String> candidates = new LinkedHashSet<>();
    ShardMap map = routes.map();
    if (map != null) {
      List<ReplicaRef> replicas = new ArrayList<>(map.find(key).replicas());
      Collections.rotate(replicas, favourite);
      replicas.forEach(replica -> candidates.add(routes.address(map.node(replica.nodeId()))));
    }
    candidates.addAll(endpoints);
    if (map != null) {
      map.nodes().forEach(node -> candidates.add(routes.address(node)));
    }
    candidates.removeIf(each -> !nodes.isAllowed(each));
    failedAt.keySet().retainAll(candidates);
    String address =
        Collections.min(
            candidates,
            Comparator.comparing((String each) -> failedAt.getOrDefault(each, 0L))
                .thenComparing(each -> !nodes.isUsable(each)));
    if (!wakeScheduled) {
      wakeScheduled = true;
      loop.execute(this::wake);
    }
    retireWithConnection(address);
    return streams.computeIfAbsent(
        address, at -> WatchStream.open(at, nodes.at(at, TrafficClass.BULK), this));
  }

  private void retireWithConnection(String address) {
    WatchStream stream = streams.get(address);
    if (stream != null && nodes.isRetired(stream.node())) {
      streams.remove(address);
      if (retired.putIfAbsent(address, stream) != null) {
        // Or a long outage of one group would pile up connections.
        stream.end(KvErrors.refused(Reason.UNAVAILABLE, "the node at " + address + " was left"));
      }
    }
  }

  /** Sleeps until a message would be overdue, so that an idle client does not tick. */
  private void wake() {
    wakeScheduled = !streams.isEmpty() || !retired.isEmpty();
    if (wakeScheduled) {
      long calm = calmNanos(now());
      if (calm <= 0) {
        overdue = true;
        keepTicking.run();
      }
      loop.schedule(this::wake, calm > 0 ? calm : context.liveness().watchDoubtNanos());
    }
  }

  /** The time until a stream can get a verdict. */
  private long calmNanos(long now) {
    long doubt = context.liveness().watchDoubtNanos();
    return all().mapToLong(stream -> doubt - stream.overdueNanos(now)).min().orElse(doubt);
  }

  private Stream<WatchStream> all() {
    return Stream.concat(streams.values().stream(), retired.values().stream());
  }

  boolean needsTicks() {
    return overdue;
  }

  /**
   * Acts on the verdicts, in a tick before which the sockets have been read.
   *
   * @param scout looks for a way round a quiet stream
   */
  void review(long now, Consumer<WatchStream> scout) {
    if (!overdue) {
      return;
    }
    for (WatchStream stream : all().toList()) {
      AttemptMonitor.Verdict verdict = context.liveness().judge(stream, now);
      if (verdict == AttemptMonitor.Verdict.SILENT) {
        stream.giveUp();
      } else if (verdict == AttemptMonitor.Verdict.QUIET && !nodes.isRetired(stream.node())) {
        scout.accept(stream);
      }
    }
    overdue = calmNanos(now) <= 0;
  }

  long now() {
    return context.now();
  }

  /** A scout has found a node unreachable. Its watches resume elsewhere, unless it is soon back. */
  void leaveSoon(String address) {
    Runnable leave =
        () -> {
          WatchStream stream = streams.get(address);
          if (stream != null && !nodes.isUsable(address)) {
            stream.giveUp();
          }
        };
    if (streams.containsKey(address)) {
      loop.schedule(leave, LEAVE_NANOS);
    }
  }

  /** See {@link MapLoader#replaced}. */
  @Nullable ErrorDetail replaced() {
    return loader.replaced();
  }

  void avoid(String address) {
    failedAt.put(address, ++failures);
  }

  void served(WatchStream stream, WatchDriver run) {
    nodes.served(stream.node(), need(run));
  }

  /** See {@link NodeStreams#refused}. */
  void refused(WatchStream stream, WatchDriver run) {
    nodes.refused(stream.node(), need(run));
  }

  /** A watch has waited so long in vain. */
  void unserved(WatchStream stream, WatchDriver run, long waitedNanos) {
    nodes.unserved(stream.node(), need(run), waitedNanos);
  }

  private Need need(WatchDriver run) {
    ShardMap map = routes.map();
    return new Need(Need.Kind.WATCH, map == null ? 0 : map.find(run.key()).groupNumber());
  }

  void ended(WatchStream stream) {
    retired.remove(stream.address(), stream);
    streams.remove(stream.address(), stream);
  }

  void ended(WatchDriver run) {
    runs.remove(run);
  }

  /** Fails all watches, which ends their streams. */
  void close() {
    closed = true;
    List.copyOf(runs).forEach(run -> run.fail(new KvException.Closed(false)));
  }
}
