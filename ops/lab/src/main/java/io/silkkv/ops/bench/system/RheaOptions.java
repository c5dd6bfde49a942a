package io.silkkv.ops.bench.system;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionEngineOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.StorageType;
import com.alipay.sofa.jraft.util.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * RheaKV as it is measured: its own defaults, without a placement driver. What our promise needs is
 * set although it is RheaKV's default too, so that a later release cannot change it unnoticed: the
 * Raft log is fsynced, reads are linearizable by a read index. The client batches, as it does by
 * default. RocksDB below runs without a log of its own, because the Raft log is the commit log
 * there as it is here.
 */
public final class RheaOptions {
  /** Region ids count from here, in key order. */
  public static final long FIRST_REGION = 1;

  private static final String CLUSTER = "silkkv-bench";

  private RheaOptions() {}

  /**
   * A server.
   *
   * @param members host:port of all servers
   * @param splitAt first keys of all regions but the first
   */
  static RheaKVStoreOptions server(
      Path dir, String address, List<String> members, List<String> splitAt) {
    RocksDBOptions rocks = new RocksDBOptions();
    rocks.setDbPath(dir.resolve("db").toString());
    StoreEngineOptions store = new StoreEngineOptions();
    store.setStorageType(StorageType.RocksDB);
    store.setRocksDBOptions(rocks);
    store.setRaftDataPath(dir.resolve("raft").toString());
    store.setServerAddress(endpoint(address));
    store.setCommonNodeOptions(node());
    List<RegionEngineOptions> regions = new ArrayList<>();
    for (int i = 0; i <= splitAt.size(); i++) {
      RegionEngineOptions region = new RegionEngineOptions();
      region.setRegionId(FIRST_REGION + i);
      start(splitAt, i).ifPresent(region::setStartKey);
      start(splitAt, i + 1).ifPresent(region::setEndKey);
      regions.add(region);
    }
    store.setRegionEngineOptionsList(regions);
    RheaKVStoreOptions options = common(members);
    options.setStoreEngineOptions(store);

    return options;
  }

  /** A client of these servers. */
  public static RheaKVStoreOptions client(
      List<String> members, List<String> splitAt, Duration deadline) {
    List<RegionRouteTableOptions> routes = new ArrayList<>();
    for (int i = 0; i <= splitAt.size(); i++) {
      RegionRouteTableOptions route = new RegionRouteTableOptions();
      route.setRegionId(FIRST_REGION + i);
      start(splitAt, i).ifPresent(route::setStartKey);
      start(splitAt, i + 1).ifPresent(route::setEndKey);
      route.setInitialServerList(String.join(",", members));
      routes.add(route);
    }
    RheaKVStoreOptions options = common(members);
    options.getPlacementDriverOptions().setRegionRouteTableOptionsList(routes);
    options.setFutureTimeoutMillis(deadline.toMillis());
    options.getBatchingOptions().setAllowBatching(true);
    return options;
  }

  private static RheaKVStoreOptions common(List<String> members) {
    RheaKVStoreOptions options = new RheaKVStoreOptions();
    options.setPlacementDriverOptions(new PlacementDriverOptions());
    options.getPlacementDriverOptions().setFake(true);
    options.setClusterName(CLUSTER);
    options.setInitialServerList(String.join(",", members));
    return options;
  }

  private static NodeOptions node() {
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    NodeOptions node = new NodeOptions();
    node.setRaftOptions(raft);
    return node;
  }

  /** First key of region number {@code index}; none for the first region and beyond the last. */
  private static Optional<String> start(List<String> splitAt, int index) {
    return index == 0 || index > splitAt.size()
        ? Optional.empty()
        : Optional.of(splitAt.get(index - 1));
  }

  static Endpoint endpoint(String address) {
    int colon = address.lastIndexOf(':');
    return new Endpoint(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }
}
