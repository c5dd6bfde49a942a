package io.silkkv.node.platform.config;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.router.Policy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that hold for a whole cluster. The shard map stores them, so they do not depend on
 * which node coordinates. No single node's configuration weakens one:
 *
 * <ul>
 *   <li>A new cluster takes what all its founders give.
 *   <li>Later it takes what all nodes give, unless that {@linkplain #losses loses} protection.
 *   <li>A command sets any value, and from then on configurations have no say in it.
 * </ul>
 *
 * <p>"All" are those that are up, if they are a majority. Two further entries are stored:
 *
 * <pre>
 * "founders"  = node ids with commas, until their configurations have been heard
 * "commanded" = keys with commas, which a command has set
 * </pre>
 *
 * @param texts by key, as a user wrote them; a missing one has its default
 */
public record ClusterSettings(Map<String, String> texts) {
  private static final String FOUNDERS = "founders";
  private static final String COMMANDED = "commanded";

  /** Each engine is opened with it, so the cluster only stores what all its nodes must have. */
  private static final Setting<Boolean> VERSIONS = Setting.ENGINE_KEY_VERSIONS;

  /** A number with an exponent or only zeros behind its point, which release 0.6.0 may not read. */
  private static final Pattern FLOATING = Pattern.compile("[+\\d.\\s]+([eE][+-]?\\d.*|\\.0+\\s*)");

  private static final List<Setting<?>> SHARED =
      List.of(
          Setting.CLUSTER_KEEP_TOGETHER,
          Setting.CLUSTER_LEASE_READS,
          Setting.CLUSTER_REPLICAS,
          Setting.PLACEMENT_AUTOMATIC,
          Setting.PLACEMENT_SPLIT_BYTES,
          Setting.PLACEMENT_SPLIT_LOAD,
          Setting.PLACEMENT_MAX_SHARDS,
          Setting.PLACEMENT_DEAD_AFTER_MILLIS,
          Setting.PLACEMENT_WINDOW_MILLIS,
          Setting.PLACEMENT_REST_MILLIS,
          Setting.PLACEMENT_MERGE_AFTER_MILLIS);

  /** The settings after the nodes were heard, and a sentence for each value that was not taken. */
  public record Agreement(ClusterSettings settings, List<String> disputes) {}

  public ClusterSettings {
    texts = Map.copyOf(texts);
  }

  /** Those that a node's configuration gives, and always whether its engines keep versions. */
  public static ClusterSettings givenIn(NodeConfig config) {
    Map<String, String> texts = new HashMap<>();
    for (Setting<?> each : SHARED) {
      config.given(each).ifPresent(text -> texts.put(each.key(), storable(each, text)));
    }
    texts.put(VERSIONS.key(), config.engineOptions().get(EngineOption.KEY_VERSIONS).toString());
    return new ClusterSettings(texts);
  }

  /**
   * Checks a user's text, and gives one that older nodes read too: they would take the default
   * instead of a value that they cannot read.
   */
  private static <T> String storable(Setting<T> setting, String text) {
    T value = setting.type().parse(text);
    return value instanceof Number && FLOATING.matcher(text).matches()
        ? setting.type().write(value)
        : text;
  }

  /** What the first map stores, if the node that gives these settings writes it. */
  public ClusterSettings founding(Collection<String> founders) {
    ClusterSettings first = new ClusterSettings(Map.of(VERSIONS.key(), text(VERSIONS)));
    return SHARED.stream().anyMatch(each -> given(each).isPresent())
        ? first.with(FOUNDERS, String.join(",", founders))
        : first;
  }

  /** Whether the founders' values may still replace these. */
  public boolean awaitsFounders() {
    return texts.containsKey(FOUNDERS);
  }

  /** A policy with these settings. */
  public Policy storedIn(Policy policy) {
    return policy
        .withSettings(texts)
        .withReplicas(get(Setting.CLUSTER_REPLICAS))
        .withKeepTogether(get(Setting.CLUSTER_KEEP_TOGETHER));
  }

  /** The value in force. */
  public <T> T get(Setting<T> setting) {
    return given(setting).or(setting::defaultValue).orElseThrow();
  }

  /** A text that this release cannot read, because a newer one wrote it, counts as not given. */
  private <T> Optional<T> given(Setting<T> setting) {
    try {
      return texts.containsKey(setting.key())
          ? Optional.of(setting.type().parse(text(setting)))
          : Optional.empty();
    } catch (IllegalArgumentException unknown) {
      return Optional.empty();
    }
  }

  /** All texts in force, defaults included. */
  public Map<String, String> inForce() {
    Map<String, String> all = new TreeMap<>();
    SHARED.forEach(each -> all.put(each.key(), text(each)));
    given(VERSIONS).ifPresent(kept -> all.put(VERSIONS.key(), kept.toString()));
    return all;
  }

  /** Releases up to 0.6.0 took a duration such as {@code 6M} for minutes, and stored it so. */
  private String text(Setting<?> setting) {
    String text = texts.getOrDefault(setting.key(), setting.defaultText());
    return setting.type().unit().equals("ms") ? text.replace('M', 'm') : text;
  }

  private Set<String> listed(String key) {
    return Stream.ofNullable(texts.get(key))
        .flatMap(text -> Stream.of(text.split(",", -1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private ClusterSettings with(String key, String text) {
    Map<String, String> next = new HashMap<>(texts);
    next.put(key, text);
    return new ClusterSettings(next);
  }

  /**
   * Takes the values that the nodes may change, and keeps the others.
   *
   * @param byNode what each node that is up gives
   * @param members the ids of all nodes
   */
  public Agreement hear(Map<String, ClusterSettings> byNode, Set<String> members) {
    ClusterSettings next = hearFounders(byNode, members);
    if (next.awaitsFounders()) {
      return new Agreement(next, List.of());
    }
    if (!texts.containsKey(VERSIONS.key()) && byNode.keySet().containsAll(members)) {
      next = next.taking(VERSIONS, byNode.values());
    }
    List<String> disputes = new ArrayList<>();
    for (Setting<?> setting : SHARED) {
      ClusterSettings wanted = next.taking(setting, voters(setting, byNode.values()));
      if (2 * byNode.size() > members.size()
          && !listed(COMMANDED).contains(setting.key())
          && next.losses(wanted).isEmpty()) {
        next = wanted;
      }
      next.dispute(setting, byNode).ifPresent(disputes::add);
    }
    return new Agreement(next, List.copyOf(disputes));
  }

  /** More replicas endanger nothing, so there a node that omits the setting has no say. */
  private static List<ClusterSettings> voters(
      Setting<?> setting, Collection<ClusterSettings> nodes) {
    return nodes.stream()
        .filter(
            node -> !setting.equals(Setting.CLUSTER_REPLICAS) || node.given(setting).isPresent())
        .toList();
  }

  private ClusterSettings hearFounders(Map<String, ClusterSettings> byNode, Set<String> members) {
    Set<String> founders = listed(FOUNDERS);
    founders.retainAll(members);
    List<ClusterSettings> heard =
        founders.stream().filter(byNode::containsKey).map(byNode::get).toList();
    if (!founders.isEmpty() && 2 * heard.size() <= founders.size()) {
      return this;
    }
    Map<String, String> rest = new HashMap<>(texts);
    rest.remove(FOUNDERS);
    ClusterSettings next = new ClusterSettings(rest);
    for (Setting<?> setting : SHARED) {
      next = listed(COMMANDED).contains(setting.key()) ? next : next.taking(setting, heard);
    }
    return next;
  }

  /** With the value that each of the nodes gives, if there is one. */
  private ClusterSettings taking(Setting<?> setting, Collection<ClusterSettings> nodes) {
    if (nodes.stream().map(node -> node.given(setting)).distinct().count() != 1) {
      return this;
    }
    ClusterSettings any = nodes.iterator().next();
    return any.given(setting).isEmpty() || any.given(setting).equals(given(setting))
        ? this
        : with(setting.key(), any.text(setting));
  }

  private Optional<String> dispute(Setting<?> setting, Map<String, ClusterSettings> byNode) {
    Map<String, List<String>> nodesByText = new TreeMap<>();
    new TreeMap<>(byNode)
        .forEach((nodeId, node) -> {
          if (node.given(setting).isPresent() && !node.get(setting).equals(get(setting))) {
            nodesByText.computeIfAbsent(node.text(setting), t -> new ArrayList<>()).add(nodeId);
          }
        });
    if (nodesByText.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        setting.key()
            + " stays "
            + text(setting)
            + ", although it is configured as "
            + nodesByText.entrySet().stream()
                .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
                .collect(Collectors.joining("; "))
            + ". Remove it there, or change the cluster's value with 'silkkv settings "
            + setting.key()
            + "=VALUE'");
  }

  /**
   * With the values of a command.
   *
   * @throws IllegalArgumentException for a key that the cluster does not store, or a bad value
   */
  public ClusterSettings commanded(Map<String, String> values) {
    ClusterSettings next = this;
    Set<String> keys = listed(COMMANDED);
    for (Map.Entry<String, String> value : values.entrySet()) {
      String text = checked(value.getKey(), value.getValue());
      keys.add(value.getKey());
      next = next.with(value.getKey(), text).with(COMMANDED, String.join(",", keys));
    }
    if (values.containsKey(VERSIONS.key())
        && next.get(VERSIONS)
        && !given(VERSIONS).orElse(false)) {
      throw new IllegalArgumentException(
          VERSIONS + " cannot be turned on again; restore a backup into a new cluster");
    }
    return next;
  }

  private static String checked(String key, String text) {
    List<Setting<?>> stored = Stream.concat(SHARED.stream(), Stream.of(VERSIONS)).toList();
    Setting<?> setting =
        stored.stream()
            .filter(each -> each.key().equals(key))
            .findAny()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the cluster stores no setting '" + key + "', only " + stored));
    try {
      return storable(setting, text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(key + "=" + text + ": " + e.getMessage(), e);
    }
  }

  /** How other settings would protect the data less than these, a sentence each. */
  public List<String> losses(ClusterSettings next) {
    return Stream.of(
            loss(
                next,
                Setting.CLUSTER_REPLICAS,
                next.get(Setting.CLUSTER_REPLICAS) < get(Setting.CLUSTER_REPLICAS),
                "surplus replicas are deleted, and "
                    + (next.get(Setting.CLUSTER_REPLICAS) == 1
                        ? "one lost disk loses data"
                        : "fewer nodes may fail")),
            loss(
                next,
                Setting.PLACEMENT_AUTOMATIC,
                get(Setting.PLACEMENT_AUTOMATIC),
                "lost replicas are not replaced"),
            loss(
                next,
                Setting.CLUSTER_LEASE_READS,
                next.get(Setting.CLUSTER_LEASE_READS),
                "a leader whose clocks stand still, as in a paused VM, can answer reads with old values"),
            longerWait(next, Setting.PLACEMENT_DEAD_AFTER_MILLIS),
            longerWait(next, Setting.PLACEMENT_WINDOW_MILLIS),
            loss(
                next,
                VERSIONS,
                get(VERSIONS),
                "nodes start only with that value, and forget the versions of keys for good; stop"
                    + " all locks, transactions and conditions on versions before you restart one"))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<String> longerWait(ClusterSettings next, Setting<Integer> wait) {
    return loss(next, wait, next.get(wait) > get(wait), "lost replicas are replaced later");
  }

  private Optional<String> loss(
      ClusterSettings next, Setting<?> setting, boolean weaker, String effect) {
    return weaker && !next.get(setting).equals(get(setting))
        ? Optional.of(
            setting + " from " + text(setting) + " to " + next.text(setting) + ": " + effect)
        : Optional.empty();
  }

  /**
   * Checks that a node may open replicas of this cluster. One that forgets versions loses them for
   * good, and the log of one that keeps them stops the replicas that do not.
   *
   * @throws ConfigException otherwise
   */
  public void admit(ClusterSettings node) {
    if (given(VERSIONS).isPresent() && !get(VERSIONS).equals(node.get(VERSIONS))) {
      throw new ConfigException(
          List.of(
              VERSIONS
                  + " is "
                  + node.text(VERSIONS)
                  + " on this node, but "
                  + text(VERSIONS)
                  + " in its cluster; start the node with the cluster's value"
                  + (get(VERSIONS) ? ", which only 'silkkv settings' changes" : "")));
    }
  }
}
