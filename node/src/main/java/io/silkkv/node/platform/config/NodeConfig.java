package io.silkkv.node.platform.config;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.setting.Values;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The checked configuration of one node: a value for each {@link Setting}. Immutable. */
public final class NodeConfig {
  /** One founding node and where it listens. */
  public record Member(String id, NodeAddress address, NodeAddress raft, NodeAddress http) {}

  private final Values values;
  private final Map<Setting<?>, Object> given;
  private final Capacity capacity;
  private final List<String> warnings;

  NodeConfig(
      Values values, Map<Setting<?>, Object> given, Capacity capacity, List<String> warnings) {
    this.given = new HashMap<>(given);
    this.values = values;
    this.capacity = capacity;
    this.warnings = List.copyOf(warnings);
  }

  /** What was given, or else the default. */
  public <T> T get(Setting<T> setting) {
    return values.find(setting).orElseGet(() -> setting.defaultIn(this));
  }

  /** All values as text, by key. None is a secret: keys and tokens are named by their files. */
  public Map<String, String> describe() {
    Map<String, String> texts = new TreeMap<>();
    Setting.CATALOG.all().forEach(setting -> texts.put(setting.key(), text(setting)));
    return texts;
  }

  private <T> String text(Setting<T> setting) {
    return setting.type().write(get(setting));
  }

  /** The text of a single value, if the user gave one. */
  Optional<String> given(Setting<?> setting) {
    return Optional.ofNullable(given.get(setting)).map(Object::toString);
  }

  /** Whether a setting was left to the node. */
  public boolean isAuto(Setting<?> setting) {
    return setting.defaultValue().isEmpty() && values.find(setting).isEmpty();
  }

  /** What the settings were sized for. */
  public Capacity capacity() {
    return capacity;
  }

  /** Input that was ignored, for the log. */
  public List<String> warnings() {
    return warnings;
  }

  /** This process: its entry of {@code cluster.nodes}, or else what {@code node.address} says. */
  public Member self() {
    return listed().orElseGet(this::addressed);
  }

  Optional<Member> listed() {
    String id = get(Setting.NODE_ID);
    return get(Setting.CLUSTER_NODES).stream().filter(member -> member.id().equals(id)).findFirst();
  }

  private Member addressed() {
    NodeAddress address = get(Setting.NODE_ADDRESS).orElseThrow();
    return new Member(
        get(Setting.NODE_ID),
        address,
        get(Setting.NODE_RAFT_ADDRESS).orElse(address.plus(1)),
        get(Setting.NODE_HTTP_ADDRESS).orElse(address.plus(2)));
  }

  /** The default of {@code node.id}; empty without {@code node.address}. */
  String nameByAddress() {
    NodeAddress address = get(Setting.NODE_ADDRESS).orElse(null);
    if (address == null) {
      return "";
    }
    return get(Setting.CLUSTER_NODES).stream()
        .filter(member -> member.address().equals(address))
        .map(Member::id)
        .findFirst()
        .orElse(address.toString().replaceAll("[^A-Za-z0-9.]+", "-").replaceFirst("^-", ""));
  }

  /** The members to join through; none for a founder. */
  public List<NodeAddress> seeds() {
    return get(Setting.CLUSTER_SEEDS).isEmpty() && listed().isEmpty()
        ? get(Setting.CLUSTER_NODES).stream().map(Member::address).toList()
        : get(Setting.CLUSTER_SEEDS);
  }

  /** Whether it names this node and the founders, so that no member needs to be asked. */
  public boolean isComplete() {
    return listed().isPresent() && seeds().isEmpty();
  }

  /**
   * A copy with what this one left open. What was given stays.
   *
   * @param members where the shard map can be read
   */
  public NodeConfig completed(UUID clusterId, String nodeId, List<Member> members) {
    Values all = isAuto(Setting.CLUSTER_ID) ? values.with(Setting.CLUSTER_ID, clusterId) : values;
    if (isComplete()) {
      return new NodeConfig(all, given, capacity, warnings);
    }
    Member at = self();
    Member self =
        isAuto(Setting.NODE_ID) ? new Member(nodeId, at.address(), at.raft(), at.http()) : at;
    List<Member> nodes =
        Stream.concat(members.stream().filter(one -> !one.id().equals(self.id())), Stream.of(self))
            .toList();
    all = all.with(Setting.NODE_ID, self.id()).with(Setting.CLUSTER_NODES, nodes);
    if (!seeds().isEmpty()) {
      all = all.with(Setting.CLUSTER_SEEDS, List.of()).with(Setting.CLUSTER_JOIN, true);
      // It may share its settings with the founders, as pods do.
      all = all.with(Setting.CLUSTER_BOOTSTRAP, false);
    }
    return new NodeConfig(all, given, capacity, warnings);
  }

  /** The directories of all volumes with tables, the data directory first. */
  public List<Path> dataDirectories() {
    List<Path> all = new ArrayList<>(get(Setting.NODE_DATA_DIRS));
    all.remove(get(Setting.NODE_DATA_DIR));
    all.add(0, get(Setting.NODE_DATA_DIR));
    return List.copyOf(all);
  }

  Path firstOfDataDirs() {
    return get(Setting.NODE_DATA_DIRS).get(0);
  }

  /** Where this process listens: {@link #self} with the host and the port that it binds. */
  public Member listen() {
    Member self = self();
    NodeAddress clients = get(Setting.NODE_LISTEN_ADDRESS).orElse(bound(self.address()));
    return new Member(self.id(), clients, bound(self.raft()), bound(self.http()));
  }

  private NodeAddress bound(NodeAddress advertised) {
    String host = get(Setting.NODE_LISTEN_HOST);
    return host.equals("advertised") ? advertised : new NodeAddress(host, advertised.port());
  }

  /** Whether these settings alone keep strangers out. */
  public boolean authenticatesAll() {
    return get(Setting.TLS_MODE) == TlsMode.REQUIRE
        && (get(Setting.TLS_CLIENT_AUTH) == ClientAuth.REQUIRED || get(Setting.ACCESS_ENFORCE));
  }

  /**
   * {@code io.policy}, with {@code io.device-rate} and {@code io.device-iops} as the budget that it
   * leaves open.
   */
  public IoPolicy ioPolicy() {
    IoPolicy policy = get(Setting.IO_POLICY);
    if (!(policy instanceof IoPolicy.Silk silk)) {
      return policy;
    }
    Values device =
        get(Setting.IO_DEVICE_RATE)
            .map(rate -> Values.NONE.with(SilkSettings.BUDGET, rate))
            .orElse(Values.NONE);
    SilkSettings settings = new SilkSettings(device.with(silk.settings().given()));
    DeviceBudget budget = settings.budget();
    int iops = get(Setting.IO_DEVICE_IOPS).orElse(0);
    if (budget != null && budget.iops() == 0 && iops > 0) {
      settings = settings.with(SilkSettings.IOPS, iops);
    }
    return new IoPolicy.Silk(settings);
  }

  /** {@code io.device-iops}: 0 for no limit, and empty if they are to be measured. */
  public Optional<Long> deviceIops() {
    return get(Setting.IO_DEVICE_IOPS).map(Integer::longValue);
  }

  /** What engines start with: the settings for them, overridden by {@code engine.options}. */
  public EngineOptions engineOptions() {
    return EngineOptions.DEFAULTS.toBuilder()
        .set(EngineOption.MEMTABLE_BYTES, get(Setting.ENGINE_MEMTABLE_BYTES))
        .set(
            EngineOption.COMPRESSION,
            new TierCompression(
                get(Setting.ENGINE_COMPRESSION_UPPER),
                get(Setting.ENGINE_COMPRESSION_MIDDLE),
                get(Setting.ENGINE_COMPRESSION_LAST)))
        .set(EngineOption.DICTIONARY_BYTES, get(Setting.ENGINE_DICTIONARY_BYTES))
        .set(EngineOption.BLOOM_BITS_PER_KEY, get(Setting.ENGINE_BLOOM_BITS))
        .set(EngineOption.BLOOM_BITS_PER_KEY_LAST, get(Setting.ENGINE_BLOOM_BITS_LAST))
        .set(EngineOption.PREFIXES, get(Setting.ENGINE_KEY_PREFIX))
        .set(EngineOption.KEY_VERSIONS, get(Setting.ENGINE_KEY_VERSIONS))
        .build()
        .with(get(Setting.ENGINE_OPTIONS));
  }
}
