package io.silkkv.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings that hold for a whole cluster. The shard map stores them, so they do not depend on
 * which node coordinates. A value changes when all nodes that give the setting agree on it. A node
 * that does not give it has no say.
 *
 * @param texts by key, as a user wrote them; a missing one has its default
 */
public record ClusterSettings(Map<String, String> texts) {
  private static final List<Setting<?>> SHARED =
      List.of(
          Setting.CLUSTER_KEEP_TOGETHER,
          Setting.CLUSTER_REPLICAS,
          Setting.PLACEMENT_AUTOMATIC,
          Setting.PLACEMENT_SPLIT_BYTES,
          Setting.PLACEMENT_SPLIT_LOAD,
          Setting.PLACEMENT_MAX_SHARDS,
          Setting.PLACEMENT_DEAD_AFTER_MILLIS,
          Setting.PLACEMENT_WINDOW_MILLIS,
          Setting.PLACEMENT_REST_MILLIS,
          Setting.PLACEMENT_MERGE_AFTER_MILLIS);

  /** The settings after the nodes were heard, and a sentence for each that they disagree on. */
  public record Agreement(ClusterSettings settings, List<String> disputes) {}

  public ClusterSettings {
    texts = Map.copyOf(texts);
  }

  /** Those that a node's configuration gives. */
  public static ClusterSettings givenIn(NodeConfig config) {
    Map<String, String> texts = new HashMap<>();
    SHARED.forEach(each -> config.given(each).ifPresent(text -> texts.put(each.key(), text)));
    return new ClusterSettings(texts);
  }

  /** The value in force. */
  public <T> T get(Setting<T> setting) {
    return given(setting).or(setting::defaultValue).orElseThrow();
  }

  /** A text that this release cannot read, because a newer one wrote it, counts as not given. */
  private <T> Optional<T> given(Setting<T> setting) {
    try {
      return Optional.ofNullable(texts.get(setting.key())).map(setting.type()::parse);
    } catch (IllegalArgumentException unknown) {
      return Optional.empty();
    }
  }

  /** All texts in force, defaults included. */
  public Map<String, String> inForce() {
    Map<String, String> all = new TreeMap<>();
    SHARED.forEach(each -> all.put(each.key(), text(each)));
    return all;
  }

  private String text(Setting<?> setting) {
    return texts.getOrDefault(setting.key(), setting.defaultText());
  }

  /** Takes the values on which the nodes agree, and keeps the others. */
  public Agreement hear(Map<String, ClusterSettings> byNode) {
    Map<String, String> next = new HashMap<>(texts);
    List<String> disputes = new ArrayList<>();
    for (Setting<?> setting : SHARED) {
      TreeMap<String, ClusterSettings> giving = new TreeMap<>(byNode);
      giving.values().removeIf(node -> node.given(setting).isEmpty());
      if (giving.isEmpty()) {
        continue;
      }
      ClusterSettings first = giving.firstEntry().getValue();
      if (giving.values().stream().map(node -> node.given(setting)).distinct().count() > 1) {
        disputes.add(dispute(setting, giving));
      } else if (!first.given(setting).equals(given(setting))) {
        next.put(setting.key(), first.text(setting));
      }
    }
    return new Agreement(new ClusterSettings(next), List.copyOf(disputes));
  }

  private String dispute(Setting<?> setting, Map<String, ClusterSettings> giving) {
    Map<String, List<String>> nodesByText =
        giving.entrySet().stream()
            .collect(
                Collectors.groupingBy(
                    node -> node.getValue().text(setting),
                    TreeMap::new,
                    Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
    return "nodes disagree on "
        + setting.key()
        + ": "
        + nodesByText.entrySet().stream()
            .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
            .collect(Collectors.joining("; "))
        + ". It stays "
        + text(setting)
        + " until they agree";
  }
}
