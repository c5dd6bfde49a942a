package io.silkkv.node.platform.config;

import static io.silkkv.engine.setting.ValueType.choice;
import static io.silkkv.engine.setting.ValueType.count;
import static io.silkkv.engine.setting.ValueType.flag;
import static io.silkkv.engine.setting.ValueType.micros;
import static io.silkkv.engine.setting.ValueType.millis;
import static io.silkkv.engine.setting.ValueType.rate;
import static io.silkkv.engine.setting.ValueType.size;
import static io.silkkv.engine.setting.ValueType.text;
import static io.silkkv.node.platform.config.NodeTypes.ADDRESS;
import static io.silkkv.node.platform.config.NodeTypes.PATH;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.setting.Catalog;
import io.silkkv.engine.setting.Declaration;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.setting.ValueType;
import io.silkkv.engine.setting.Values;
import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.raftsm.log.KeptLog;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every setting of a node, declared once: key, type and range, default and meaning. File,
 * environment, {@code --set} and the table in docs/reference/settings.md all follow from the
 * declaration. Code reads a value with {@link NodeConfig#get}.
 *
 * @param <T> type of the value; sizes are in bytes, times in the unit that the key names
 */
public final class Setting<T> extends Declaration<T> {
  public static final Catalog<Setting<?>> CATALOG = new Catalog<>("setting", "io.turns");

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  public static final Setting<UUID> CLUSTER_ID =
      auto(
          "cluster.id",
          NodeTypes.ID,
          config -> new UUID(0, 0),
          "UUID of the cluster; never required. `auto`: founding draws it, and a node that joins learns it.");
  public static final Setting<Boolean> CLUSTER_BOOTSTRAP =
      of(
          "cluster.bootstrap",
          flag(),
          "false",
          "Lets the listed nodes found a cluster if all of them are empty and have the same list. It"
              + " can stay on: an empty node that finds the cluster joins it.");
  public static final Setting<Boolean> CLUSTER_JOIN =
      of(
          "cluster.join",
          flag(),
          "false",
          "Allows a node with an empty data directory to join as a new Raft peer. Use"
              + " it after a lost disk, or for a new node in cluster.nodes.");

  public static final Setting<List<NodeAddress>> CLUSTER_SEEDS =
      of(
          "cluster.seeds",
          ADDRESS.list("list of host:port"),
          "",
          "Addresses of running nodes that a new node contacts to join. Empty: the"
              + " nodes in cluster.nodes.");

  public static final Setting<Integer> CLUSTER_SEED_WAIT_MILLIS =
      of("cluster.seed-wait-millis", millis(0), "30s", "How long a joining node tries its seeds.");
  public static final Setting<Integer> CLUSTER_SHARDS =
      of("cluster.shards", count(1, 1000), "1", "Number of data shards of a new cluster.");

  /** 0 stands for {@code auto}. */
  public static final Setting<Integer> CLUSTER_GROUPS =
      auto(
          "cluster.groups",
          count(1, ShardMap.MAX_GROUPS),
          config -> 0,
          "Number of Raft groups for the data shards; set the same value on all nodes."
              + " `auto`: derived from the numbers of nodes and CPUs.");

  public static final Setting<List<String>> CLUSTER_SPLIT_AT =
      of(
          "cluster.split-at",
          ValueType.of("list of texts", ValueType::items),
          "",
          "Keys at which a new cluster is split, in order; \\xNN is a byte. Empty: evenly"
              + " over 0-9 and a-z.");
  public static final Setting<KeepTogether> CLUSTER_KEEP_TOGETHER =
      of(
          "cluster.keep-together",
          NodeTypes.KEEP_TOGETHER,
          "unset",
          "Keys that automatic splits keep in one shard where they can, so that transactions"
              + " of them stay cheap.");

  public static final Setting<Integer> CLUSTER_REPLICAS =
      of(
          "cluster.replicas",
          count(1, 7),
          "3",
          "Number of replicas of each shard. Only `silkkv settings` lowers it later.");

  public static final Setting<List<NodeConfig.Member>> CLUSTER_NODES =
      of(
          "cluster.nodes",
          NodeTypes.MEMBERS,
          "",
          "The initial nodes, each with id, address, raft-address and http-address.");

  public static final Setting<String> NODE_ID =
      auto(
          "node.id",
          text(),
          NodeConfig::nameByAddress,
          "Name of this node. `auto`: the name in its data directory, or else" + " HOST-PORT.");

  public static final Setting<Optional<NodeAddress>> NODE_ADDRESS =
      of(
          "node.address",
          ADDRESS.optional(""),
          "",
          "Where clients and nodes reach this node. Empty: its entry in cluster.nodes.");

  public static final Setting<Optional<NodeAddress>> NODE_RAFT_ADDRESS =
      of(
          "node.raft-address",
          ADDRESS.optional(""),
          "",
          "Address for Raft. Empty: the port after node.address.");

  public static final Setting<Optional<NodeAddress>> NODE_HTTP_ADDRESS =
      of(
          "node.http-address",
          ADDRESS.optional(""),
          "",
          "Address for HTTP. Empty: two ports after node.address.");
  public static final Setting<String> NODE_ZONE =
      of(
          "node.zone",
          text().or("", ""),
          "",
          "Rack or availability zone of this node. A shard's replicas are placed in"
              + " different zones.");

  public static final Setting<Path> NODE_DATA_DIR =
      auto(
          "node.data-dir",
          PATH,
          NodeConfig::firstOfDataDirs,
          "The data directory. `auto`: the first of node.data-dirs.");
  public static final Setting<List<Path>> NODE_DATA_DIRS =
      of(
          "node.data-dirs",
          PATH.list("list of paths"),
          "",
          "Directories for SST files, on up to 16 volumes.");
  public static final Setting<List<Path>> NODE_DRAIN_DIRS =
      of(
          "node.drain-dirs",
          PATH.list("list of paths"),
          "",
          "Directories of node.data-dirs whose files are moved away, so that you can"
              + " remove their volumes.");
  public static final Setting<TablePlacement> NODE_TABLE_PLACEMENT =
      experiment(
          "node.table-placement",
          choice(TablePlacement.class),
          "overlap",
          "How the volume of a new SST file is chosen. `overlap` puts files with"
              + " overlapping key ranges on different volumes.");
  public static final Setting<Boolean> NODE_HOT_COPIES =
      of(
          "node.hot-copies",
          flag(),
          "true",
          "Copies frequently read SST files to less busy volumes.");
  public static final Setting<Optional<Path>> NODE_LOG_DIR =
      of(
          "node.log-dir",
          PATH.optional(""),
          "",
          "Existing directory for the Raft logs. Empty: node.data-dir.");

  public static final Setting<String> NODE_LISTEN_HOST =
      of("node.listen-host", text(), "advertised", "Host to bind. Use `0.0.0.0` in a container.");
  public static final Setting<Optional<NodeAddress>> NODE_LISTEN_ADDRESS =
      of(
          "node.listen-address",
          ADDRESS.optional(""),
          "",
          "Address to bind for clients, if a proxy has node.address.");
  public static final Setting<List<String>> NODE_HTTP_HOSTS =
      of(
          "node.http-hosts",
          NodeTypes.HOST_NAME.list("list of host names"),
          "",
          "Further names under which an HTTP port on loopback answers, such as that of a reverse"
              + " proxy.");
  public static final Setting<Boolean> NODE_ALLOW_NON_LOOPBACK =
      of(
          "node.allow-non-loopback",
          flag(),
          "false",
          "Allows listening beyond loopback without authentication. Not needed if the"
              + " node requires TLS and credentials.");
  public static final Setting<Integer> NODE_SHUTDOWN_MILLIS =
      of(
          "node.shutdown-millis",
          millis(1),
          "10s",
          "Time allowed for a clean shutdown. After twice this time, the process exits"
              + " anyway.");
  public static final Setting<Integer> NODE_WARM_UP_MILLIS =
      auto(
          "node.warm-up-millis",
          millis(0),
          config -> Sizing.warmUpMillis(config.capacity()),
          "Time limit for the JIT warm-up before the ports open. `auto`: 20s, or 0"
              + " below 256MiB of heap.");
  public static final Setting<Boolean> NODE_WARM_UP_AFTER_OUTAGE =
      of(
          "node.warm-up-after-outage",
          flag(),
          "false",
          "Warms up at a restart even if all other nodes are down, which prolongs the outage.");
  public static final Setting<Boolean> NODE_COMPILERS_YIELD =
      of(
          "node.compilers-yield",
          flag(),
          "true",
          "The JIT compilers get only the CPU time that calls leave, unless they starve.");
  public static final Setting<Boolean> NODE_MEMORY_KEEPER =
      of(
          "node.memory-keeper",
          flag(),
          "true",
          "On Linux, a child process shares the node's memory, so that peers notice a kill at once.");
  public static final Setting<Long> NODE_DISK_RESERVE_BYTES =
      auto(
          "node.disk-reserve-bytes",
          size(1),
          config -> -1L,
          "Free space below which only deletes are accepted. `auto`: 5% of the volume, at"
              + " most 1GiB.");
  public static final Setting<Integer> NODE_DISK_SLOW_MILLIS =
      of(
          "node.disk-slow-millis",
          millis(0, 60_000),
          "2s",
          "Disk latency at which the node transfers its leaderships to other nodes; 0:"
              + " no limit.");

  public static final Setting<Integer> NODE_SLOW_MILLIS =
      of(
          "node.slow-millis",
          millis(0, 60_000),
          "20ms",
          "Smallest delay for which a node can be marked slow; 0: nodes are not compared.");

  public static final Setting<Boolean> PLACEMENT_AUTOMATIC =
      of(
          "placement.automatic",
          flag(),
          "true",
          "Whether the cluster splits, merges, moves and repairs shards by itself.");

  public static final Setting<Long> PLACEMENT_SPLIT_BYTES =
      of("placement.split-bytes", size(16 * KIB), "512MiB", "Size at which a shard is split.");

  public static final Setting<Integer> PLACEMENT_SPLIT_LOAD =
      of(
          "placement.split-load",
          count(0),
          "2500",
          "Calls per second at which a shard is split; 0: never.");

  public static final Setting<Integer> PLACEMENT_MAX_SHARDS =
      of(
          "placement.max-shards",
          count(1, ShardMap.MAX_SHARDS),
          Integer.toString(ShardMap.MAX_SHARDS),
          "Number of data shards at which automatic splitting stops.");

  public static final Setting<Integer> PLACEMENT_DEAD_AFTER_MILLIS =
      of(
          "placement.dead-after-millis",
          millis(1000),
          "10m",
          "How long a node may be unreachable before its replicas are replaced. Keep it"
              + " longer than a reboot takes.");

  public static final Setting<Integer> PLACEMENT_WINDOW_MILLIS =
      of("placement.window-millis", millis(1000), "1m", "Time over which load is averaged.");

  public static final Setting<Integer> PLACEMENT_REST_MILLIS =
      of("placement.rest-millis", millis(0), "10m", "Time before balancing moves a shard again.");

  public static final Setting<Integer> PLACEMENT_MERGE_AFTER_MILLIS =
      of(
          "placement.merge-after-millis",
          millis(1000),
          "1h",
          "How long adjacent shards must be small and idle before they are merged.");

  public static final Setting<Integer> LIMITS_KEY_BYTES =
      of("limits.key-bytes", size(1, 16 * KIB), "16KiB", "Largest key.");
  public static final Setting<Integer> LIMITS_VALUE_BYTES =
      of("limits.value-bytes", size(1, 2 * MIB), "2MiB", "Largest value.");
  public static final Setting<Integer> LIMITS_BATCH_BYTES =
      of(
          "limits.batch-bytes",
          size(1, Limits.DEFAULT.batchBytes()),
          "2112KiB",
          "Maximum total size of the keys of one batch get. Below 2MiB it also limits a batch of changes, which may otherwise have 5MiB: its keys and values, those of its conditions, and 16 bytes for each mutation and condition.");

  public static final Setting<Integer> CLIENTS_MAX_CONNECTIONS =
      auto(
          "clients.max-connections",
          count(1),
          config -> Sizing.clients(config).connections(),
          "Maximum number of client connections. `auto`: a quarter of the open-file"
              + " limit, at most one per 256KiB of heap.");
  public static final Setting<Long> CLIENTS_CALL_BYTES =
      auto(
          "clients.call-bytes",
          size(ClientLimits.MIN_CALL_BYTES),
          config -> Sizing.clients(config).callBytes(),
          "Memory for requests in flight and unsent replies. `auto`: up to a quarter of the"
              + " heap.");
  public static final Setting<Long> CLIENTS_RECEIVE_BYTES =
      auto(
          "clients.receive-bytes",
          size(ClientLimits.MIN_RECEIVE_BYTES),
          config -> Sizing.clients(config).receiveBytes(),
          "Memory for messages being received. `auto`: up to a tenth of the off-heap limit.");

  public static final Setting<Long> ENGINE_MEMTABLE_BYTES =
      auto(
          "engine.memtable-bytes",
          size(KIB),
          Sizing::memtable,
          "Size at which a memtable is flushed. `auto`: a quarter of"
              + " engine.memtable-budget-bytes, at most 64MiB.");
  public static final Setting<Long> ENGINE_MEMTABLE_BUDGET_BYTES =
      auto(
          "engine.memtable-budget-bytes",
          size(EngineResources.MIN_MEMTABLE_BUDGET_BYTES),
          Sizing::memtableBudget,
          "Memory for all memtables; when it is full, writes are refused. `auto`: about a"
              + " third of the off-heap limit.");
  public static final Setting<Long> ENGINE_BLOCK_CACHE_BYTES =
      auto(
          "engine.block-cache-bytes",
          size(1),
          Sizing::blockCache,
          "Heap for cached blocks, indexes and filters. `auto`: up to half of the heap.");
  public static final Setting<Boolean> ENGINE_DIRECT_IO =
      of(
          "engine.direct-io",
          flag(),
          "true",
          "SST files bypass the page cache, if the file system allows it.");
  public static final Setting<Long> ENGINE_DIRECT_IO_BUFFER_BYTES =
      auto(
          "engine.direct-io-buffer-bytes",
          size(DirectIo.MIN_BUFFER_BYTES),
          Sizing::directIoBuffers,
          "Memory for direct reads in flight, 128KiB each. `auto`: 4MiB to 16MiB.");

  public static final Setting<Compression> ENGINE_COMPRESSION_LAST =
      of(
          "engine.compression-last",
          choice(Compression.class),
          "zstd",
          "Compression of the last level, which holds most of the data, and of blob files.");
  public static final Setting<Compression> ENGINE_COMPRESSION_MIDDLE =
      auto(
          "engine.compression-middle",
          choice(Compression.class),
          config -> config.get(ENGINE_COMPRESSION_LAST),
          "Compression of the middle levels. `auto`: that of the last level.");
  public static final Setting<Compression> ENGINE_COMPRESSION_UPPER =
      auto(
          "engine.compression-upper",
          choice(Compression.class),
          config -> config.get(ENGINE_COMPRESSION_MIDDLE),
          "Compression of level 0 and of compactions out of it. `auto`: that of the middle levels.");
  public static final Setting<Integer> ENGINE_DICTIONARY_BYTES =
      like("engine.dictionary-bytes", EngineOption.DICTIONARY_BYTES);
  public static final Setting<Integer> ENGINE_BLOOM_BITS =
      like("engine.bloom-bits", EngineOption.BLOOM_BITS_PER_KEY);
  public static final Setting<Integer> ENGINE_BLOOM_BITS_LAST =
      like("engine.bloom-bits-last", EngineOption.BLOOM_BITS_PER_KEY_LAST);
  public static final Setting<PrefixRule> ENGINE_KEY_PREFIX =
      of(
          "engine.key-prefix",
          NodeTypes.KEY_PREFIX,
          "none",
          "Rule for a key prefix that is also added to the Bloom filters, so that a"
              + " scan within one prefix can skip SST files.");
  public static final Setting<Boolean> ENGINE_KEY_VERSIONS =
      like("engine.key-versions", EngineOption.KEY_VERSIONS);
  public static final Setting<Values> ENGINE_OPTIONS =
      of(
          "engine.options",
          ValueType.of("list of texts", raw -> EngineOption.CATALOG.read(ValueType.items(raw))),
          "",
          "Engine options as `name=value`; they override the other engine settings.");

  public static final Setting<Optional<Long>> IO_DEVICE_RATE =
      of(
          "io.device-rate",
          rate(DeviceBudget.MIN_RATE).optional("measured"),
          "measured",
          "Sustained bandwidth of the data volume, reads plus writes, e.g. `200MB/s`.");

  /** 0 stands for {@code unlimited}. */
  public static final Setting<Optional<Integer>> IO_DEVICE_IOPS =
      of(
          "io.device-iops",
          count((int) DeviceBudget.MIN_IOPS).or("unlimited", 0).optional("measured"),
          "measured",
          "Sustained IOPS of the data volume, reads plus writes, e.g. `3000`."
              + " `measured`: measured with the bandwidth; unlimited if that is configured.");

  public static final Setting<Integer> IO_PROBE_MILLIS =
      of(
          "io.probe-millis",
          millis(0, 60_000),
          "500ms",
          "Duration of each disk measurement: writes, reads, both, and IOPS. 0: no"
              + " measurement, and so no throttling.");
  public static final Setting<IoPolicy> IO_POLICY =
      auto(
          "io.policy",
          ValueType.scalar("text", IoPolicy::parse),
          config -> new IoPolicy.Silk(SilkSettings.DEFAULTS),
          "I/O scheduler: `silk`, `silk:OPTIONS`, or `none` for no limit. `auto`: `silk`.");

  public static final Setting<Boolean> IO_COUNT_LOG =
      experiment(
          "io.count-log",
          flag(),
          "true",
          "Counts Raft log writes as client I/O. Turn it off only to measure its effect.");

  public static final Setting<Boolean> CLUSTER_LEASE_READS =
      of(
          "cluster.lease-reads",
          flag(),
          "false",
          "Leaders answer reads without asking a majority while they hold a lease. That saves a"
              + " round trip, but a leader whose clocks stood still, as in a paused VM, can return"
              + " old values.");

  public static final Setting<Integer> RAFT_ELECTION_TIMEOUT_MIN_MILLIS =
      of(
          "raft.election-timeout-min-millis",
          millis(500),
          "1s",
          "Shortest election timeout. The leader's lease for reads is 0.8 times this.");
  public static final Setting<Integer> RAFT_ELECTION_TIMEOUT_MAX_MILLIS =
      of(
          "raft.election-timeout-max-millis",
          millis(1),
          "2s",
          "Longest election timeout, at least 1.5 times the shortest.");
  public static final Setting<Long> RAFT_UNFLUSHED_LOG_BYTES =
      of(
          "raft.unflushed-log-bytes",
          size(1),
          "256MiB",
          "Size of a group's unflushed Raft log that forces a memtable flush. It bounds"
              + " the replay after a restart.");
  public static final Setting<Integer> RAFT_KEEP_LOG_ENTRIES =
      auto(
          "raft.keep-log-entries",
          count(1),
          config -> Math.toIntExact(RaftSettings.defaults().preservedEntries()),
          "Number of log entries that are always retained after a flush, for lagging"
              + " followers. `auto`: 128.");
  public static final Setting<Integer> RAFT_KEEP_LOG_MILLIS =
      auto(
          "raft.keep-log-millis",
          millis(0),
          config ->
              config.isAuto(RAFT_KEEP_LOG_ENTRIES) ? (int) KeptLog.DEFAULT.time().toMillis() : 0,
          "How long log entries are retained for a stopped follower. `auto`: 15m, or 0"
              + " if raft.keep-log-entries is set.");
  public static final Setting<Long> RAFT_KEEP_LOG_BYTES =
      of(
          "raft.keep-log-bytes",
          size(0),
          "4GiB",
          "Maximum size per node of the log retained for stopped followers. That log is"
              + " also limited to half of the free disk space, and to one entry per 2KiB of"
              + " heap.");
  public static final Setting<Integer> RAFT_PIPELINE_ENTRIES =
      of(
          "raft.pipeline-entries",
          count(1),
          "4",
          "Maximum number of log entries in flight per group.");
  public static final Setting<Integer> RAFT_LARGE_ENTRIES =
      experiment(
          "raft.large-entries",
          count(1, 4),
          "1",
          "Number of additional log entries in flight per group, each for one write of"
              + " at least requests.long-bytes.");
  public static final Setting<Boolean> RAFT_COMPRESS_ENTRIES =
      of(
          "raft.compress-entries",
          flag(),
          "true",
          "Whether a leader compresses log entries of 4 KiB to 2 MiB with zstd."
              + " That saves disk and network bandwidth, and costs CPU time.");
  public static final Setting<Integer> RAFT_RETURN_WAIT_MICROS =
      experiment(
          "raft.return-wait-micros",
          micros(1, 10_000),
          "8ms",
          "How long a leader may wait for the next writes of the clients that it has"
              + " just answered, to batch them into one log entry. The limit doubles while"
              + " transactions run.");
  public static final Setting<Long> RAFT_TRANSFER_RATE =
      of(
          "raft.transfer-rate",
          rate(64 * KIB),
          "64MiB/s",
          "Highest rate at which a replica copies a shard.");
  public static final Setting<Long> RAFT_TRANSFER_URGENT_RATE =
      of(
          "raft.transfer-urgent-rate",
          rate(64 * KIB),
          "256MiB/s",
          "Replaces raft.transfer-rate while a replica of the shard is lagging, damaged"
              + " or lost.");
  public static final Setting<Long> RAFT_PENDING_BYTES =
      of(
          "raft.pending-bytes",
          size(4 * MIB),
          "16MiB",
          "Maximum size of the writes queued at a group's leader. Short and long writes"
              + " each have this limit.");
  public static final Setting<Long> RAFT_SESSION_BYTES =
      auto(
          "raft.session-bytes",
          size(1),
          config -> Math.min(128L << 20, config.capacity().heapBytes() / 4),
          "Heap for deduplication records. When it is full, the outcomes of old writes"
              + " are evicted, and new clients are refused for up to five minutes. `auto`: a"
              + " quarter of the heap, at most 128MiB.");

  public static final Setting<Boolean> REQUESTS_SEPARATION =
      experiment(
          "requests.separation",
          flag(),
          "true",
          "Separate queues for short, long and disk-bound requests.");
  public static final Setting<Integer> REQUESTS_LONG_BYTES =
      of(
          "requests.long-bytes",
          size(1, 2 * MIB),
          "64KiB",
          "Size from which a write or a value counts as long.");
  public static final Setting<Integer> REQUESTS_LONG_WRITE_WORKERS =
      auto(
          "requests.long-write-workers",
          count(1, 1024),
          Sizing::longRequestWorkers,
          "Threads that encode long writes. `auto`: one per 4 CPUs if the heap allows; 1 to 16.");
  public static final Setting<Integer> REQUESTS_LONG_READ_WORKERS =
      auto(
          "requests.long-read-workers",
          count(1, 1024),
          Sizing::longRequestWorkers,
          "Threads for reads of long values in memory. `auto`: one per 4 CPUs if the heap allows; 1 to 16.");
  public static final Setting<Integer> REQUESTS_DISK_READ_WORKERS =
      auto(
          "requests.disk-read-workers",
          count(1, 1024),
          Sizing::diskReaders,
          "Threads for disk reads and scans. `auto`: 4 per CPU if the heap allows; 4 to 64.");
  public static final Setting<Integer> REQUESTS_QUEUE_REQUESTS =
      of(
          "requests.queue-requests",
          count(1),
          "256",
          "Maximum number of requests in the queue of each worker thread.");
  public static final Setting<Long> REQUESTS_QUEUE_BYTES =
      of(
          "requests.queue-bytes",
          size(1),
          "16MiB",
          "Maximum size of the requests in the queue of each worker thread.");
  public static final Setting<Integer> REQUESTS_SCAN_BYTES =
      experiment(
          "requests.scan-bytes",
          size(1, 2 * MIB),
          "64KiB",
          "A scan yields to other requests after reading this much.");
  public static final Setting<Integer> REQUESTS_SCAN_MICROS =
      experiment(
          "requests.scan-micros",
          micros(1, Integer.MAX_VALUE),
          "1ms",
          "A scan yields to other requests after running for this long.");

  public static final Setting<Integer> REQUESTS_SLOW_MILLIS =
      of(
          "requests.slow-millis",
          millis(0),
          "100ms",
          "Calls that take at least this long are logged, with their first key concealed. 0: none,"
              + " and no key is recorded for `silkkv why` either.");

  public static final Setting<Long> DIAGNOSTICS_BYTES =
      of(
          "diagnostics.bytes",
          size(0L),
          "64MiB",
          "Maximum disk space per node for the recording that `silkkv why` reads. The default"
              + " holds at least a day. 0: only five minutes are kept, in memory.");

  public static final Setting<Integer> VIEWS_LEASE_MILLIS =
      of(
          "views.lease-millis",
          millis(1),
          "30s",
          "How long a node keeps a view or a scan's snapshot that is not read.");
  public static final Setting<Integer> VIEWS_MAX =
      of(
          "views.max",
          count(1),
          "4096",
          "Maximum number of open views, snapshots and snapshot scans per node. A transaction has a view while it reads more than one key. The node keeps up to 16 times as many pinned shards for them.");
  public static final Setting<Long> VIEWS_HELD_BYTES =
      of(
          "views.held-bytes",
          size(1),
          "1GiB",
          "A node ends its oldest views and scan snapshots once this much has been written since they were taken, because they keep obsolete data from being freed.");

  public static final Setting<Integer> WATCH_HISTORY_MILLIS =
      of(
          "watch.history-millis",
          millis(1_000),
          "10m",
          "How long the change history of a watched shard is retained. Recording also"
              + " continues for this long after the last watcher has left.");
  public static final Setting<Long> WATCH_HISTORY_BYTES =
      of(
          "watch.history-bytes",
          size(MIB),
          "1GiB",
          "Maximum disk space per node for the change history.");
  public static final Setting<Integer> WATCH_MAX_WATCHES =
      of("watch.max-watches", count(1), "10000", "Maximum number of watches per node.");

  public static final Setting<Boolean> ACCESS_ENFORCE =
      of(
          "access.enforce",
          flag(),
          "false",
          "Turns access control on for the whole cluster, until `silkkv auth disable`. A cluster"
              + " that is founded with TLS has it on anyway.");

  public static final Setting<Optional<Path>> TLS_CERT =
      of("tls.cert", PATH.optional(""), "", "PEM certificate of this node.");
  public static final Setting<Optional<Path>> TLS_KEY =
      of("tls.key", PATH.optional(""), "", "Unencrypted PEM private key for tls.cert.");
  public static final Setting<Optional<Path>> TLS_CA =
      of(
          "tls.ca",
          PATH.optional(""),
          "",
          "PEM file with the CAs for node certificates. Anyone with a certificate from"
              + " these CAs is trusted as a node.");
  public static final Setting<Optional<Path>> TLS_CLIENT_CA =
      of(
          "tls.client-ca",
          PATH.optional(""),
          "",
          "PEM file with the CAs for client certificates. They must be unrelated to"
              + " those in tls.ca.");
  public static final Setting<TlsMode> TLS_MODE =
      auto(
          "tls.mode",
          choice(TlsMode.class),
          config ->
              Stream.of(TLS_CERT, TLS_KEY, TLS_CA, TLS_CLIENT_CA)
                      .anyMatch(file -> config.get(file).isPresent())
                  ? TlsMode.REQUIRE
                  : TlsMode.OFF,
          "Whether TLS is used. `allow` and `prefer` also accept plaintext, so that you"
              + " can turn TLS on in a running cluster. `auto`: `require` if a TLS file is"
              + " set.");
  public static final Setting<ClientAuth> TLS_CLIENT_AUTH =
      auto(
          "tls.client-auth",
          choice(ClientAuth.class),
          config -> config.get(ACCESS_ENFORCE) ? ClientAuth.OPTIONAL : ClientAuth.REQUIRED,
          "Whether clients need a certificate. `optional` also admits clients with a"
              + " token, and any client while access control is off. `auto`: `optional` with"
              + " access.enforce, else `required`.");
  public static final Setting<Integer> TLS_RELOAD_MILLIS =
      of("tls.reload-millis", millis(10), "2s", "How often the TLS files are checked for changes.");

  /** Null unless the default is {@code auto}. */
  private final @Nullable Function<NodeConfig, T> auto;

  private Setting(
      String key,
      ValueType<T> type,
      String defaultText,
      @Nullable Function<NodeConfig, T> auto,
      String meaning,
      Audience audience) {
    super(key, type, defaultText, meaning, audience);
    this.auto = auto;
  }

  /** The default is written as in the file; empty for a list, and for what is optional. */
  private static <T> Setting<T> of(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return CATALOG.add(new Setting<>(key, type, defaultText, null, meaning, Audience.USERS));
  }

  /** Declares a switch that only experiments and benchmarks need. */
  private static <T> Setting<T> experiment(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return CATALOG.add(new Setting<>(key, type, defaultText, null, meaning, Audience.CONTRIBUTORS));
  }

  /** The default follows from the machine and from other settings. */
  private static <T> Setting<T> auto(
      String key, ValueType<T> type, Function<NodeConfig, T> auto, String meaning) {
    return CATALOG.add(new Setting<>(key, type, AUTO, auto, meaning, Audience.USERS));
  }

  /** An engine option that has a key of its own. */
  private static <T> Setting<T> like(String key, EngineOption<T> option) {
    return of(key, option.type(), option.defaultText(), option.meaning());
  }

  /** All settings, in the order of their declaration. */
  public static Setting<?>[] values() {
    return CATALOG.all().toArray(Setting<?>[]::new);
  }

  /** The value if none is given. */
  T defaultIn(NodeConfig config) {
    return auto == null ? defaultValue().orElseThrow() : auto.apply(config);
  }
}
