package io.silkkv.node.config;

import static io.silkkv.node.config.ValueType.addresses;
import static io.silkkv.node.config.ValueType.clientAuth;
import static io.silkkv.node.config.ValueType.compression;
import static io.silkkv.node.config.ValueType.count;
import static io.silkkv.node.config.ValueType.directory;
import static io.silkkv.node.config.ValueType.flag;
import static io.silkkv.node.config.ValueType.micros;
import static io.silkkv.node.config.ValueType.millis;
import static io.silkkv.node.config.ValueType.nodes;
import static io.silkkv.node.config.ValueType.optionalAddress;
import static io.silkkv.node.config.ValueType.optionalFile;
import static io.silkkv.node.config.ValueType.prefixRule;
import static io.silkkv.node.config.ValueType.rate;
import static io.silkkv.node.config.ValueType.size;
import static io.silkkv.node.config.ValueType.text;
import static io.silkkv.node.config.ValueType.texts;
import static io.silkkv.node.config.ValueType.tlsMode;
import static io.silkkv.node.config.ValueType.uuid;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.node.admission.ClientLimits;
import io.silkkv.raftsm.RaftSettings;
import io.silkkv.raftsm.log.KeptLog;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every setting of a node, declared once: key, type and range, default and meaning. File,
 * environment, {@code --set} and the table in docs/configuration.md all follow from the
 * declaration. Code reads a value with {@link NodeConfig#get}.
 *
 * @param <T> type of the value; sizes are in bytes, times in the unit that the key names
 */
public final class Setting<T> {
  static final String VARIABLE_PREFIX = "SILKKV_";

  private static final String AUTO = "auto";
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** Filled by the declarations below, and never changed afterwards. */
  private static final List<Setting<?>> ALL = new ArrayList<>();

  public static final Setting<UUID> CLUSTER_ID =
      auto(
          "cluster.id",
          uuid(),
          config -> new UUID(0, 0),
          "Identity of the cluster, the same on all its nodes. Founders in cluster.nodes need it."
              + " `auto`: that of the data directory or the seeds, or a new one.");
  public static final Setting<Boolean> CLUSTER_BOOTSTRAP =
      of(
          "cluster.bootstrap",
          flag(),
          "false",
          "Lets an empty data directory found the cluster. For the first start only: a"
              + " wiped disk must come back as a new peer.");
  public static final Setting<Boolean> CLUSTER_JOIN =
      of(
          "cluster.join",
          flag(),
          "false",
          "Lets an empty data directory join as a new peer: for a node that lost its disk, or a"
              + " new one that lists itself in cluster.nodes.");

  public static final Setting<List<NodeAddress>> CLUSTER_SEEDS =
      of(
          "cluster.seeds",
          addresses(),
          "",
          "Members to join through, as with `--join`. Unused once the node has joined. Empty: those"
              + " of cluster.nodes, if it lacks this node.");

  public static final Setting<Integer> CLUSTER_SEED_WAIT_MILLIS =
      of(
          "cluster.seed-wait-millis",
          millis(0),
          "30s",
          "How long a joining node tries its seeds before it exits with code 75.");
  public static final Setting<Integer> CLUSTER_SHARDS =
      of("cluster.shards", count(1, 1000), "1", "Data shards of a new cluster.");

  /** 0 stands for {@code auto}. */
  public static final Setting<Integer> CLUSTER_GROUPS =
      auto(
          "cluster.groups",
          count(1, ShardMap.MAX_GROUPS),
          config -> 0,
          "Raft groups that carry the data shards. Fewer groups make larger batches; more spread"
              + " the leaders. The same on all nodes. `auto`: by the number of nodes and their"
              + " CPUs.");

  public static final Setting<List<String>> CLUSTER_SPLIT_AT =
      of(
          "cluster.split-at",
          texts(),
          "",
          "Keys at which a new cluster is split, in order; \\xNN is a byte. Empty: evenly"
              + " over 0-9 and a-z.");
  public static final Setting<KeepTogether> CLUSTER_KEEP_TOGETHER =
      of(
          "cluster.keep-together",
          ValueType.keepTogether(),
          "unset",
          "Keys that an automatic split never separates, so that one `write` may change them all."
              + " `2:/`: those equal up to their second `/`. `prefix:8`: up to their eighth byte."
              + " `none`: any cut is allowed. `unset`: no automatic splits.");

  public static final Setting<Integer> CLUSTER_REPLICAS =
      of(
          "cluster.replicas",
          count(1, 7),
          "3",
          "Replicas of each shard, as far as there are nodes for them.");

  public static final Setting<List<NodeConfig.Member>> CLUSTER_NODES =
      of(
          "cluster.nodes",
          nodes(),
          "",
          "The founding nodes: id, address, raft-address and http-address (host:port) of"
              + " each. A joining node needs none.");

  public static final Setting<String> NODE_ID =
      auto(
          "node.id",
          text(),
          NodeConfig::nameByAddress,
          "Name of this node. `auto`: the one in the data directory, else the one known at"
              + " node.address, else HOST-PORT.");

  public static final Setting<Optional<NodeAddress>> NODE_ADDRESS =
      of(
          "node.address",
          optionalAddress(),
          "",
          "Where clients and other nodes reach this node, as with `--address`. Empty: its entry in"
              + " cluster.nodes.");

  public static final Setting<Optional<NodeAddress>> NODE_RAFT_ADDRESS =
      of("node.raft-address", optionalAddress(), "", "The same for Raft. Empty: the next port.");

  public static final Setting<Optional<NodeAddress>> NODE_HTTP_ADDRESS =
      of(
          "node.http-address",
          optionalAddress(),
          "",
          "The same for HTTP. Empty: the port after the next.");
  public static final Setting<String> NODE_ZONE =
      of(
          "node.zone",
          ValueType.optionalText(),
          "",
          "Rack or availability zone. The replicas of a shard are kept in different ones.");

  public static final Setting<Path> NODE_DATA_DIR =
      auto(
          "node.data-dir",
          directory(),
          NodeConfig::firstOfDataDirs,
          "Data directory of this node. A leading `~/` is the home directory. `auto`: the first of"
              + " node.data-dirs.");
  public static final Setting<List<Path>> NODE_DATA_DIRS =
      of(
          "node.data-dirs",
          ValueType.directories(),
          "",
          "Directories on up to 16 volumes for the tables. The data directory always"
              + " is one; the others must exist.");
  public static final Setting<List<Path>> NODE_DRAIN_DIRS =
      of(
          "node.drain-dirs",
          ValueType.directories(),
          "",
          "Those of node.data-dirs whose tables move to the others, so that they can be removed.");
  public static final Setting<TablePlacement> NODE_TABLE_PLACEMENT =
      of(
          "node.table-placement",
          ValueType.placement(),
          "overlap",
          "How the volume of a new table is chosen.");
  public static final Setting<Boolean> NODE_HOT_COPIES =
      of(
          "node.hot-copies",
          flag(),
          "true",
          "Copies much-read tables from a busy volume to others.");
  public static final Setting<Optional<Path>> NODE_LOG_DIR =
      of(
          "node.log-dir",
          optionalFile(),
          "",
          "Existing directory for the Raft logs, on a volume of their own. A start with a new value"
              + " moves them. Empty: node.data-dir.");

  public static final Setting<String> NODE_LISTEN_HOST =
      of(
          "node.listen-host",
          text(),
          "advertised",
          "Host to bind, with the ports of this node's addresses. `advertised`: their hosts."
              + " Use `0.0.0.0` in a container.");
  public static final Setting<Boolean> NODE_ALLOW_NON_LOOPBACK =
      of(
          "node.allow-non-loopback",
          flag(),
          "false",
          "Allows addresses that other machines reach although anybody may connect. Not needed"
              + " when TLS is required, with client certificates or `access.enforce`.");
  public static final Setting<Integer> NODE_SHUTDOWN_MILLIS =
      of(
          "node.shutdown-millis",
          millis(1),
          "10s",
          "Time for a clean stop to move leaders away and flush. After twice this time the"
              + " process ends, and the next start replays the log.");
  public static final Setting<Integer> NODE_WARM_UP_MILLIS =
      auto(
          "node.warm-up-millis",
          millis(0),
          config -> Sizing.warmUpMillis(config.capacity()),
          "Longest time that a starting node rehearses calls before it opens its ports; 0 for none."
              + " It stops when a group has no majority without it. `auto`: 20s; 0 with less than"
              + " 256MiB of heap, or without the optimizing JIT compiler.");
  public static final Setting<Long> NODE_DISK_RESERVE_BYTES =
      auto(
          "node.disk-reserve-bytes",
          size(1),
          config -> -1L,
          "Free disk space below which this node's shards refuse all writes but deletes"
              + " with DISK_FULL, until 1.5 times as much is free. `auto`: 5 % of the volume, at"
              + " most 1GiB.");
  public static final Setting<Integer> NODE_DISK_SLOW_MILLIS =
      of(
          "node.disk-slow-millis",
          millis(0, 60_000),
          "2s",
          "Latency limit of the disk probe (write, fsync, read; once a second). After three"
              + " seconds above it, leaders move to other nodes. They return after 30 calm"
              + " seconds, later after relapses. 0: no limit.");

  public static final Setting<Boolean> PLACEMENT_AUTOMATIC =
      of(
          "placement.automatic",
          flag(),
          "true",
          "The cluster splits, merges, moves and replaces replicas by itself.");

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
          "Data shards at which automatic splits end.");

  public static final Setting<Integer> PLACEMENT_DEAD_AFTER_MILLIS =
      of(
          "placement.dead-after-millis",
          millis(1000),
          "10m",
          "Silence after which a node's replicas are replaced. Keep it above a reboot's time.");

  public static final Setting<Integer> PLACEMENT_WINDOW_MILLIS =
      of(
          "placement.window-millis",
          millis(1000),
          "1m",
          "Time over which load is smoothed, and for which a new coordinator only watches.");

  public static final Setting<Integer> PLACEMENT_REST_MILLIS =
      of(
          "placement.rest-millis",
          millis(0),
          "10m",
          "Time after a move in which a shard is not moved for balance again.");

  public static final Setting<Integer> PLACEMENT_MERGE_AFTER_MILLIS =
      of(
          "placement.merge-after-millis",
          millis(1000),
          "1h",
          "Time for which two neighbours must be small and cold before they are merged.");

  public static final Setting<Integer> LIMITS_KEY_BYTES =
      of("limits.key-bytes", size(1, 16 * KIB), "16KiB", "Largest key.");
  public static final Setting<Integer> LIMITS_VALUE_BYTES =
      of("limits.value-bytes", size(1, 2 * MIB), "2MiB", "Largest value.");
  public static final Setting<Integer> LIMITS_BATCH_BYTES =
      of(
          "limits.batch-bytes",
          size(1, 2 * MIB),
          "2MiB",
          "Largest sum of keys and values in one write.");

  public static final Setting<Integer> CLIENTS_MAX_CONNECTIONS =
      auto(
          "clients.max-connections",
          count(1),
          config -> Sizing.clients(config).connections(),
          "Client connections; more are refused. A quarter as many (at least 16) are kept"
              + " besides for other nodes and operators. `auto`: a quarter of the open-file"
              + " limit, at most one per 256KiB of heap.");
  public static final Setting<Long> CLIENTS_CALL_BYTES =
      auto(
          "clients.call-bytes",
          size(ClientLimits.LEAST_CALL_BYTES),
          config -> Sizing.clients(config).callBytes(),
          "Memory for requests in flight and unsent replies; beyond, OVERLOADED. `auto`: a"
              + " quarter of the heap, at most a sixth of the off-heap limit.");
  public static final Setting<Long> CLIENTS_RECEIVE_BYTES =
      auto(
          "clients.receive-bytes",
          size(ClientLimits.LEAST_RECEIVE_BYTES),
          config -> Sizing.clients(config).receiveBytes(),
          "Off-heap memory for messages being received; beyond, OVERLOADED. `auto`: a tenth"
              + " of the off-heap limit, at most a quarter of the heap.");

  public static final Setting<Long> ENGINE_MEMTABLE_BYTES =
      auto(
          "engine.memtable-bytes",
          size(KIB),
          Sizing::memtable,
          "Size at which a shard's memtable is flushed. `auto`: a quarter of"
              + " engine.memtable-budget-bytes, at most 64MiB.");
  public static final Setting<Long> ENGINE_MEMTABLE_BUDGET_BYTES =
      auto(
          "engine.memtable-budget-bytes",
          size(EngineResources.MIN_MEMTABLE_BUDGET_BYTES),
          Sizing::memtableBudget,
          "Off-heap memory for all memtables. At 80 % the oldest is flushed; at 100 %"
              + " leaders refuse writes with OVERLOADED. `auto`: half of what clients and"
              + " buffers leave of the off-heap limit, about a third of it, and at least"
              + " engine.memtable-bytes.");
  public static final Setting<Long> ENGINE_BLOCK_CACHE_BYTES =
      auto(
          "engine.block-cache-bytes",
          size(1),
          Sizing::blockCache,
          "Heap for cached blocks. Indexes and filters come first: below 2 % of the data, a"
              + " cold get reads up to three blocks. `auto`: a quarter of the first GiB of heap,"
              + " and half of the rest; an eighth of a heap below 256MiB.");
  public static final Setting<Boolean> ENGINE_DIRECT_IO =
      of(
          "engine.direct-io",
          flag(),
          "true",
          "Table files bypass the page cache. A file system without direct I/O falls back,"
              + " with a line in the log.");
  public static final Setting<Long> ENGINE_DIRECT_IO_BUFFER_BYTES =
      auto(
          "engine.direct-io-buffer-bytes",
          size(DirectIo.MIN_BUFFER_BYTES),
          Sizing::directIoBuffers,
          "Off-heap memory for direct reads in flight, 128KiB each; further reads wait."
              + " `auto`: 256KiB per disk reader, 4MiB to 16MiB.");
  public static final Setting<Compression> ENGINE_COMPRESSION_UPPER =
      of(
          "engine.compression-upper",
          compression(),
          "none",
          "Compression of level 0 and of compactions out of it. Blocks that shrink by less"
              + " than an eighth stay uncompressed.");
  public static final Setting<Compression> ENGINE_COMPRESSION_MIDDLE =
      of("engine.compression-middle", compression(), "lz4", "Compression of the middle levels.");
  public static final Setting<Compression> ENGINE_COMPRESSION_LAST =
      of(
          "engine.compression-last",
          compression(),
          "zstd",
          "Compression of the last level, which holds 90 % of the data.");
  public static final Setting<Integer> ENGINE_DICTIONARY_BYTES =
      of(
          "engine.dictionary-bytes",
          size(0, MIB),
          "0",
          "Size of the zstd dictionary trained for each file of the last level; 0: none."
              + " From 4KiB on it helps with small, similar values.");
  public static final Setting<Integer> ENGINE_BLOOM_BITS =
      of(
          "engine.bloom-bits",
          count(0, 64),
          "10",
          "Bloom filter bits per key; 10 give about 1 % false positives, 0 no filter.");
  public static final Setting<Integer> ENGINE_BLOOM_BITS_LAST =
      of(
          "engine.bloom-bits-last",
          count(0, 64),
          "10",
          "The same for the last level. 0 saves most filter memory, and suits reads of keys"
              + " that exist.");
  public static final Setting<PrefixRule> ENGINE_KEY_PREFIX =
      of(
          "engine.key-prefix",
          prefixRule(),
          "none",
          "Key prefix that filters hold too: the first N bytes (1 to 255), or up to the"
              + " first BYTE (one character). Scans within a prefix skip files without it.");
  public static final Setting<Boolean> ENGINE_KEY_VERSIONS =
      of(
          "engine.key-versions",
          flag(),
          "true",
          "Keys keep the version that wrote them. With false, files are smaller, reads see"
              + " version 0, and conditions on versions get INVALID_ARGUMENT. The same on all"
              + " nodes; once false, it stays false.");
  public static final Setting<List<String>> ENGINE_OPTIONS =
      of(
          "engine.options",
          texts(),
          "",
          "Engine options as `name=value`; they override the settings above. Values with a"
              + " comma need a YAML list. `silkkv options` changes some at run time.");

  public static final Setting<String> IO_DEVICE_RATE =
      of(
          "io.device-rate",
          text(),
          "measured",
          "Sustained bandwidth of the data volume, reads plus writes, e.g. `200MB/s`."
              + " `measured`: at the first start, kept in the file VOLUME; `silkkv volume probe`"
              + " measures again.");
  public static final Setting<Integer> IO_PROBE_MILLIS =
      of(
          "io.probe-millis",
          millis(0, 60_000),
          "500ms",
          "Length of each of that measurement's three parts (writes, reads, both); 256MiB"
              + " end a part early. 0: no measurement, and no throttling without one.");
  public static final Setting<String> IO_POLICY =
      of(
          "io.policy",
          text(),
          "auto",
          "I/O scheduler for flushes and compactions: `none`, `fixed:RATE`,"
              + " `auto-tuned:RATE` or `silk:OPTIONS`. `auto` is `silk` with io.device-rate as its"
              + " budget.");

  public static final Setting<Boolean> IO_TURNS =
      of(
          "io.turns",
          flag(),
          "true",
          "Replicas take turns to compact, and flush at different entries. Needs `silk` on all"
              + " nodes of a group.");

  public static final Setting<Integer> RAFT_ELECTION_TIMEOUT_MIN_MILLIS =
      of(
          "raft.election-timeout-min-millis",
          millis(500),
          "1s",
          "Shortest election timeout. The leader lease for linearizable reads is 0.8 times"
              + " this.");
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
          "Log size of a group that forces a memtable flush. Bounds replay after a restart.");
  public static final Setting<Integer> RAFT_KEEP_LOG_ENTRIES =
      auto(
          "raft.keep-log-entries",
          count(1),
          config -> Math.toIntExact(RaftSettings.defaults().preservedEntries()),
          "Flushed log entries kept for lagging followers, whatever the next two settings say."
              + " `auto`: 128.");
  public static final Setting<Integer> RAFT_KEEP_LOG_MILLIS =
      auto(
          "raft.keep-log-millis",
          millis(0),
          config ->
              config.isAuto(RAFT_KEEP_LOG_ENTRIES) ? (int) KeptLog.DEFAULT.time().toMillis() : 0,
          "How long older log is kept for a follower that makes no progress. After that it"
              + " fetches checkpoints. `auto`: 15m, or 0 if raft.keep-log-entries is set.");
  public static final Setting<Long> RAFT_KEEP_LOG_BYTES =
      of(
          "raft.keep-log-bytes",
          size(0),
          "4GiB",
          "Limit of that log for the whole node. It also takes at most half of the free disk"
              + " space above the reserve, and one entry per 2KiB of heap.");
  public static final Setting<Integer> RAFT_PIPELINE_ENTRIES =
      of(
          "raft.pipeline-entries",
          count(1),
          "4",
          "Log entries in flight per group. All but the first are full batches.");
  public static final Setting<Integer> RAFT_LARGE_ENTRIES =
      of(
          "raft.large-entries",
          count(1, 4),
          "1",
          "Further entries in flight with one long write each (requests.long-bytes). A"
              + " short write waits for at most this many.");
  public static final Setting<Integer> RAFT_RETURN_WAIT_MICROS =
      of(
          "raft.return-wait-micros",
          micros(1, 10_000),
          "8ms",
          "Longest time that an entry waits to batch the next writes of 32 or more clients that"
              + " were just answered. It waits less for fewer, down to a quarter, and twice as"
              + " long beside transactions. A lone client never waits, but the end of its"
              + " transaction may.");
  public static final Setting<Long> RAFT_TRANSFER_RATE =
      of(
          "raft.transfer-rate",
          rate(64 * KIB),
          "64MiB/s",
          "Highest rate at which a replica receives a checkpoint. The I/O scheduler may"
              + " allow less.");
  public static final Setting<Long> RAFT_TRANSFER_URGENT_RATE =
      of(
          "raft.transfer-urgent-rate",
          rate(64 * KIB),
          "256MiB/s",
          "The same while a voter of the shard is behind, damaged or gone.");
  public static final Setting<Long> RAFT_PENDING_BYTES =
      of(
          "raft.pending-bytes",
          size(4 * MIB),
          "16MiB",
          "Writes queued at a group's leader, short and long ones each; beyond, OVERLOADED.");
  public static final Setting<Long> RAFT_SESSION_BYTES =
      auto(
          "raft.session-bytes",
          size(1),
          config -> Math.min(128L << 20, config.capacity().heapBytes() / 4),
          "Heap for client sessions, which make retries apply once; shards share it by need."
              + " Beyond it, unacknowledged results are dropped early and new clients are refused"
              + " for up to five minutes. A leader's value holds for its followers. `auto`: a"
              + " quarter of the heap, at most 128MiB.");

  public static final Setting<Boolean> REQUESTS_SEPARATION =
      of(
          "requests.separation",
          flag(),
          "true",
          "Short, long and disk-bound requests have separate queues (SILK+). Turn it off"
              + " only to compare.");
  public static final Setting<Integer> REQUESTS_LONG_BYTES =
      of(
          "requests.long-bytes",
          size(1, 2 * MIB),
          "64KiB",
          "Size from which a write, or a value in memory, is long. A long write gets its"
              + " own log entry.");
  public static final Setting<Integer> REQUESTS_LONG_WRITE_WORKERS =
      of("requests.long-write-workers", count(1, 1024), "1", "Threads that encode long writes.");
  public static final Setting<Integer> REQUESTS_LONG_READ_WORKERS =
      of(
          "requests.long-read-workers",
          count(1, 1024),
          "1",
          "Threads for reads of long values in memory.");
  public static final Setting<Integer> REQUESTS_DISK_READ_WORKERS =
      auto(
          "requests.disk-read-workers",
          count(1, 1024),
          Sizing::diskReaders,
          "Threads for disk reads and scans. `auto`: 4 per CPU, but one per 64MiB of heap"
              + " at most; 4 to 64.");
  public static final Setting<Integer> REQUESTS_QUEUE_REQUESTS =
      of(
          "requests.queue-requests",
          count(1),
          "256",
          "Requests queued for each of those threads; beyond, OVERLOADED.");
  public static final Setting<Long> REQUESTS_QUEUE_BYTES =
      of(
          "requests.queue-bytes",
          size(1),
          "16MiB",
          "Bytes of requests and values in each such queue; beyond, OVERLOADED.");
  public static final Setting<Integer> REQUESTS_SCAN_BYTES =
      of(
          "requests.scan-bytes",
          size(1, 2 * MIB),
          "64KiB",
          "A scan yields to other requests after reading this much.");
  public static final Setting<Integer> REQUESTS_SCAN_MICROS =
      of("requests.scan-micros", micros(1), "1ms", "A scan also yields after this time.");

  public static final Setting<Integer> REQUESTS_SLOW_MILLIS =
      of(
          "requests.slow-millis",
          millis(0),
          "100ms",
          "Time from which a call goes into the slow log, with its first key. 0: no slow log.");

  public static final Setting<Integer> VIEWS_LEASE_MILLIS =
      of(
          "views.lease-millis",
          millis(1),
          "30s",
          "How long a scan's pinned view lives between two pages.");
  public static final Setting<Integer> VIEWS_MAX =
      of("views.max", count(1), "256", "Pinned views per node; beyond, OVERLOADED.");
  public static final Setting<Long> VIEWS_HELD_BYTES =
      of(
          "views.held-bytes",
          size(1),
          "1GiB",
          "Bytes written to shards since their oldest pinned view, summed over the node."
              + " Bounds the space that views hold; beyond, the oldest end.");

  public static final Setting<Integer> WATCH_HISTORY_MILLIS =
      of(
          "watch.history-millis",
          millis(1_000),
          "10m",
          "How long the changes of watched shards are kept, and are recorded after their last watcher has left.");
  public static final Setting<Long> WATCH_HISTORY_BYTES =
      of(
          "watch.history-bytes",
          size(MIB),
          "1GiB",
          "Disk space of a node for them; beyond, the oldest go sooner.");
  public static final Setting<Integer> WATCH_MAX_WATCHES =
      of("watch.max-watches", count(1), "10000", "Watches that a node serves; beyond, OVERLOADED.");

  public static final Setting<Boolean> ACCESS_ENFORCE =
      of(
          "access.enforce",
          flag(),
          "false",
          "Enforces users and roles from the first start, without `silkkv auth enable`. Needs"
              + " `tls.mode: require`.");

  public static final Setting<Optional<Path>> TLS_CERT =
      of(
          "tls.cert",
          optionalFile(),
          "",
          "PEM certificate of this node, then any intermediates. It must allow server and client"
              + " use, and name the hosts of address and raft-address.");
  public static final Setting<Optional<Path>> TLS_KEY =
      of("tls.key", optionalFile(), "", "Its unencrypted PEM key: RSA, P-256 or P-384.");
  public static final Setting<Optional<Path>> TLS_CA =
      of(
          "tls.ca",
          optionalFile(),
          "",
          "PEM bundle of the CAs of nodes. Whoever has a certificate from them is a node.");
  public static final Setting<Optional<Path>> TLS_CLIENT_CA =
      of(
          "tls.client-ca",
          optionalFile(),
          "",
          "PEM bundle of the CAs of clients. None may be in, above or below `tls.ca`.");
  public static final Setting<TlsMode> TLS_MODE =
      auto(
          "tls.mode",
          tlsMode(),
          config ->
              Stream.of(TLS_CERT, TLS_KEY, TLS_CA, TLS_CLIENT_CA)
                      .anyMatch(file -> config.get(file).isPresent())
                  ? TlsMode.REQUIRE
                  : TlsMode.OFF,
          "`allow` and `prefer` are the steps of a changeover. Both accept plaintext too and serve"
              + " plain HTTP; `prefer` connects to other nodes with TLS. `auto`: `require` if a TLS"
              + " file is set.");
  public static final Setting<ClientAuth> TLS_CLIENT_AUTH =
      auto(
          "tls.client-auth",
          clientAuth(),
          config -> config.get(ACCESS_ENFORCE) ? ClientAuth.OPTIONAL : ClientAuth.REQUIRED,
          "Whether TLS clients need a certificate. Clients with only a token need `optional`,"
              + " which admits anybody while access control is off. `auto`: `optional` with"
              + " `access.enforce`, else `required`.");
  public static final Setting<Integer> TLS_RELOAD_MILLIS =
      of(
          "tls.reload-millis",
          millis(10),
          "2s",
          "How often the TLS files are checked for changes. Broken files leave the old ones in use.");

  private final String key;
  private final ValueType<T> type;
  private final String defaultText;
  private final @Nullable Function<NodeConfig, T> auto;
  private final String meaning;

  private Setting(
      String key,
      ValueType<T> type,
      String defaultText,
      @Nullable Function<NodeConfig, T> auto,
      String meaning) {
    this.key = key;
    this.type = type;
    this.defaultText = defaultText;
    this.auto = auto;
    this.meaning = meaning;
    ALL.add(this);
  }

  /** The default is written as in the file; empty for a list, and when a value is required. */
  private static <T> Setting<T> of(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return new Setting<>(key, type, defaultText, null, meaning);
  }

  /** The default follows from the machine and from other settings. */
  private static <T> Setting<T> auto(
      String key, ValueType<T> type, Function<NodeConfig, T> auto, String meaning) {
    return new Setting<>(key, type, AUTO, auto, meaning);
  }

  /** All settings, in the order of the manual. */
  public static Setting<?>[] values() {
    return ALL.toArray(Setting<?>[]::new);
  }

  /** The key in the file and for {@code --set}. */
  public String key() {
    return key;
  }

  /** The environment variable that overrides the file. */
  String variable() {
    return VARIABLE_PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /**
   * Checks what a user gave, or null for the default.
   *
   * @return the value, which for {@code auto} depends on the whole configuration
   * @throws IllegalArgumentException naming the setting and what it takes
   */
  Function<NodeConfig, T> read(@Nullable Object given) {
    Object raw = given == null ? defaultText : given;
    if (auto != null && raw.toString().strip().equals(AUTO)) {
      return auto;
    }
    try {
      T value = type.parser().apply(raw);
      return config -> value;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          key + (raw.equals("") ? " must be given: " + meaning : ": " + e.getMessage()), e);
    }
  }

  /** The value of a text that is not {@code auto}. */
  T parse(String text) {
    return type.parser().apply(text);
  }

  String defaultText() {
    return defaultText;
  }

  /** Whether a result of {@link #read} is derived from other settings. */
  boolean isAuto(@Nullable Function<NodeConfig, ?> value) {
    return auto != null && auto.equals(value);
  }

  /** One row of the table in the manual. */
  String toMarkdown() {
    String shown = defaultText.isEmpty() ? "" : "`" + defaultText + "`";
    return "| `" + key + "` | " + type.description() + " | " + shown + " | " + meaning + " |";
  }

  @Override
  public String toString() {
    return key;
  }
}
