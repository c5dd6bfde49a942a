package io.silkkv.ops.status;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Table;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.IoClassStatus;
import io.silkkv.v1.IoStatus;
import io.silkkv.v1.IoTraffic;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.RequestClassStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes' I/O schedulers and request queues do, from sample to sample: rates are what
 * happened since the one before. Remembers the last {@value #HISTORY} of them. For one thread.
 */
final class StatusWatch {
  private static final int HISTORY = 40;
  private static final String HEIGHTS = " ▁▂▃▄▅▆▇█";

  /** The first {@value #ALWAYS} classes are always shown, the others only when they move. */
  private static final List<String> CLASSES =
      List.of(
          "CLIENT_READ",
          "LOG",
          "REPLICATION",
          "FLUSH",
          "L0",
          "DEEP",
          "EXPIRY",
          "TRANSFER",
          "SCRUB",
          "DELETE",
          "WARM",
          "RECOVERY",
          "METADATA");

  private static final int ALWAYS = 6;

  private final Map<String, Node> nodes = new HashMap<>();

  /** What is remembered of a node. */
  private static final class Node {
    @Nullable NodeStatus last;
    long lastNanos;
    final Map<String, Deque<Double>> rates = new HashMap<>();

    void remember(String name, double rate) {
      Deque<Double> history = rates.computeIfAbsent(name, _ -> new ArrayDeque<>());
      history.addLast(rate);
      if (history.size() > HISTORY) {
        history.removeFirst();
      }
    }
  }

  /**
   * Takes one sample.
   *
   * @param statuses what the nodes say now
   * @param nanos when, by a clock that never goes back
   * @return a block of text for each node
   */
  String sample(Map<NodeInfo, StatusOrFailure> statuses, long nanos) {
    StringBuilder text = new StringBuilder();
    statuses.forEach((info, answer) -> {
      Node node = nodes.computeIfAbsent(info.nodeId(), _ -> new Node());
      NodeStatus status = answer.status();
      text.append(info.nodeId()).append("  ").append(info.address()).append("  ");
      if (status == null) {
        text.append(answer.failure()).append('\n');
        node.last = null;
      } else {
        text.append(head(status.getIo())).append('\n');
        NodeStatus last = node.last;
        // A node that has started again counts from zero.
        if (last != null && last.getUptimeMillis() <= status.getUptimeMillis()) {
          double seconds = (nanos - node.lastNanos) / 1e9;
          text.append(traffic(node, last, status, seconds));
          text.append(requests(last, status, seconds));
        }
        node.last = status;
        node.lastNanos = nanos;
      }
      text.append('\n');
    });
    return text.toString();
  }

  private static String head(IoStatus io) {
    StringBuilder text = new StringBuilder(io.getPolicy());
    if (io.getInternalRate() == 0) {
      return text.toString();
    }
    if (io.getDeviceRate() > 0) {
      text.append("  T ").append(rate(io.getDeviceRate()));
      if (io.getTrustedRate() != io.getDeviceRate()) {
        text.append(" (trusted with ").append(rate(io.getTrustedRate())).append(')');
      }
      text.append("  C ").append(rate(io.getClientRate()));
      if (io.getReplicationRate() > 0) {
        text.append(" (replication ").append(rate(io.getReplicationRate())).append(')');
      }
    }
    text.append("  I ").append(rate(io.getInternalRate()));
    if (io.getDeviceRate() > 0) {
      text.append("  floors: flush ")
          .append(rate(io.getFlushFloor()))
          .append(", L0 ")
          .append(rate(io.getL0Floor()))
          .append("  deep ")
          .append(io.getDeepPaused() ? "PAUSED" : "runs")
          .append(String.format(Locale.ROOT, ", %.1f cores", io.getDeepCores()))
          .append(", pauses ")
          .append(io.getPauses())
          .append(", collisions ")
          .append(io.getCollisions());
    }
    if (io.getDeviceIops() > 0) {
      text.append("\n  IOPS: T ")
          .append(io.getDeviceIops())
          .append("  C ")
          .append(io.getClientIops())
          .append("  I ")
          .append(io.getInternalIops());
    }
    return text.toString();
  }

  private static String rate(long bytesPerSecond) {
    return ByteSize.text(bytesPerSecond) + "/s";
  }

  private static String traffic(Node node, NodeStatus last, NodeStatus now, double seconds) {
    Map<String, IoTraffic> before = byName(last.getIo());
    Map<String, IoTraffic> after = byName(now.getIo());
    double most = 1;
    List<String> shown = new ArrayList<>();
    for (String name : CLASSES) {
      IoTraffic from = before.getOrDefault(name, IoTraffic.getDefaultInstance());
      IoTraffic to = after.getOrDefault(name, IoTraffic.getDefaultInstance());
      double rate =
          perSecond(from.getReadBytes(), to.getReadBytes(), seconds)
              + perSecond(from.getWrittenBytes(), to.getWrittenBytes(), seconds);
      node.remember(name, rate);
      Deque<Double> history = node.rates.getOrDefault(name, new ArrayDeque<>());
      double highest = history.stream().reduce(0.0, Math::max);
      most = Math.max(most, highest);
      if (shown.size() < ALWAYS || highest > 0) {
        shown.add(name);
      }
    }
    Table table = new Table("  CLASS", "READ", "WRITTEN", "WAITING", "WAITS/S", "EACH", "RECENT");
    for (String name : shown) {
      IoTraffic from = before.getOrDefault(name, IoTraffic.getDefaultInstance());
      IoTraffic to = after.getOrDefault(name, IoTraffic.getDefaultInstance());
      IoClassStatus waitsBefore = requests(last.getIo(), name);
      IoClassStatus waits = requests(now.getIo(), name);
      double count =
          waits == null || waitsBefore == null
              ? 0
              : (double) waits.getWaits() - waitsBefore.getWaits();
      double micros =
          waits == null || waitsBefore == null
              ? 0
              : (double) waits.getWaitedMicros() - waitsBefore.getWaitedMicros();
      table.row(
          "  " + name.toLowerCase(Locale.ROOT).replace('_', ' '),
          rate(Math.round(perSecond(from.getReadBytes(), to.getReadBytes(), seconds))),
          rate(Math.round(perSecond(from.getWrittenBytes(), to.getWrittenBytes(), seconds))),
          waits == null ? "-" : waits.getWaiting(),
          waits == null ? "-" : Math.round(count / seconds),
          waits == null || count <= 0 ? "-" : millis(micros / count),
          bars(node.rates.getOrDefault(name, new ArrayDeque<>()), most));
    }
    return table.toString();
  }

  /** The queues of clients' requests. */
  private static String requests(NodeStatus last, NodeStatus now, double seconds) {
    if (now.getRequestsCount() == 0) {
      return "";
    }
    Map<String, RequestClassStatus> before = new HashMap<>();
    last.getRequestsList().forEach(each -> before.put(each.getName(), each));
    Table table =
        new Table(
            "  REQUESTS",
            "SERVED/S",
            "RUNNING",
            "WAITING",
            "WAITS/S",
            "EACH",
            "LONGEST",
            "REFUSED/S");
    for (RequestClassStatus to : now.getRequestsList()) {
      RequestClassStatus from =
          before.getOrDefault(to.getName(), RequestClassStatus.getDefaultInstance());
      long waits = to.getWaits() - from.getWaits();
      table.row(
          "  " + to.getName().toLowerCase(Locale.ROOT).replace('_', ' '),
          Math.round(perSecond(from.getServed(), to.getServed(), seconds)),
          to.getRunning(),
          to.getWaiting(),
          Math.round(perSecond(from.getWaits(), to.getWaits(), seconds)),
          waits <= 0
              ? "-"
              : millis((double) (to.getWaitedMicros() - from.getWaitedMicros()) / waits),
          millis((double) to.getLongestWaitMicros()),
          Math.round(perSecond(from.getRefused(), to.getRefused(), seconds)));
    }
    return "\n" + table;
  }

  private static String millis(double micros) {
    return String.format(Locale.ROOT, "%.1fms", micros / 1_000);
  }

  private static Map<String, IoTraffic> byName(IoStatus io) {
    Map<String, IoTraffic> all = new HashMap<>();
    io.getTrafficList().forEach(each -> all.put(each.getName(), each));
    return all;
  }

  private static @Nullable IoClassStatus requests(IoStatus io, String name) {
    return io.getClassesList().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElse(null);
  }

  private static double perSecond(long before, long after, double seconds) {
    // What a replica counted leaves with it.
    return seconds > 0 ? Math.max(0, after - before) / seconds : 0;
  }

  /** A column for each sample, as high as its part of the largest rate of the node. */
  private static String bars(Iterable<Double> rates, double most) {
    StringBuilder bars = new StringBuilder();
    for (double rate : rates) {
      int height = (int) Math.ceil(rate / most * (HEIGHTS.length() - 1));
      bars.append(HEIGHTS.charAt(Math.max(0, Math.min(height, HEIGHTS.length() - 1))));
    }
    return bars.toString();
  }
}
