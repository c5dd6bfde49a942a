package io.silkkv.ops.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What {@code status} says of nodes that are not ready, slow, overloaded or cut off from others.
 */
final class HealthText {
  private HealthText() {}

  /** What follows a node's state in the table; empty for a healthy node. */
  static String marks(NodeStatus node) {
    return (reason(node).isEmpty() ? "" : ", slow " + reason(node))
        + (node.getOverloaded() ? ", overloaded" : "")
        + (node.getHealth().getCutOffFromCount() == 0 ? "" : ", cut link");
  }

  static List<String> notes(ClusterStatus status) {
    List<String> notes = new ArrayList<>();
    status
        .nodes()
        .forEach((node, answer) -> {
          NodeStatus said = answer.status();
          HealthStatus health = said == null ? HealthStatus.getDefaultInstance() : said.getHealth();
          problems(status, node).forEach(problem -> notes.add(node.nodeId() + " " + problem));
          if (!health.getSlow().isEmpty()) {
            notes.add(
                node.nodeId() + " is slow and gives up its leaderships: " + health.getDetail());
          }
          if (health.getCutOffFromCount() > 0) {
            notes.add(
                node.nodeId()
                    + " cannot reach "
                    + String.join(", ", health.getCutOffFromList())
                    + ", although other nodes can");
          }
        });
    return notes;
  }

  private static List<String> problems(ClusterStatus status, NodeInfo node) {
    NodeStatus said = Objects.requireNonNull(status.nodes().get(node)).status();
    if (said == null) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    said.getProblemsList().forEach(problem -> lines.add("is not ready: " + problem));
    List<Long> unheard = status.unheardAt(node);
    if (!unheard.isEmpty()) {
      lines.add(
          "does not hear the leader of "
              + (unheard.size() == 1
                  ? "group " + unheard.get(0)
                  : "groups " + ShardText.ids(unheard))
              + "; check the Raft ports between it and "
              + unheard.stream().map(status::leader).distinct().collect(Collectors.joining(", ")));
    }
    return lines;
  }

  static void addTo(JsonObject item, NodeStatus node) {
    if (node.getProblemsCount() > 0) {
      JsonArray problems = new JsonArray();
      node.getProblemsList().forEach(problems::add);
      item.add("problems", problems);
    }
    if (!reason(node).isEmpty()) {
      item.addProperty("slow", reason(node));
      item.addProperty("slow_detail", node.getHealth().getDetail());
    }
    if (node.getOverloaded()) {
      item.addProperty("overloaded", true);
    }
    if (node.getHealth().getCutOffFromCount() > 0) {
      JsonArray others = new JsonArray();
      node.getHealth().getCutOffFromList().forEach(others::add);
      item.add("cut_off_from", others);
    }
  }

  /** A disk over its limit is shown without a mark too, as when all disks are. */
  private static String reason(NodeStatus node) {
    String marked = node.getHealth().getSlow();
    return marked.isEmpty() && node.getDisk().getSlow() ? "disk" : marked;
  }
}
