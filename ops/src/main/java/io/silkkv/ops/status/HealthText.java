package io.silkkv.ops.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;

/** What {@code status} says of nodes that are slow, overloaded or cut off from others. */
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
        .forEach(
            (node, answer) -> {
              NodeStatus said = answer.status();
              HealthStatus health =
                  said == null ? HealthStatus.getDefaultInstance() : said.getHealth();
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

  static void addTo(JsonObject item, NodeStatus node) {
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
