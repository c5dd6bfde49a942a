package io.silkkv.node.platform.config;

import static io.silkkv.engine.setting.ValueType.sizeText;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.raftsm.options.RaftSettings;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;

/** Divides a node's {@link Capacity}: the {@code auto} values, and whether given ones fit. */
final class Sizing {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Off-heap memory that connections and Raft logs need in any case. */
  private static final long TRANSPORT_BYTES = 16 * MIB;

  private Sizing() {}

  /** Requests, the tails of logs and the GC need most of a small heap, but less of a large one. */
  static long blockCache(NodeConfig config) {
    long heap = config.capacity().heapBytes();
    if (heap < 256 * MIB) {
      return heap / 8;
    }
    return Math.min(heap, GIB) / 4 + Math.max(0, heap - GIB) / 2;
  }

  static ClientLimits clients(NodeConfig config) {
    Capacity capacity = config.capacity();
    return ClientLimits.auto(capacity.heapBytes(), capacity.directBytes(), capacity.openFiles());
  }

  /** Half of what the others leave, because memtables may take twice their budget for a moment. */
  static long memtableBudget(NodeConfig config) {
    long direct = config.capacity().directBytes();
    long others =
        config.get(Setting.CLIENTS_CALL_BYTES)
            + config.get(Setting.CLIENTS_RECEIVE_BYTES)
            + config.get(Setting.ENGINE_DIRECT_IO_BUFFER_BYTES)
            + TRANSPORT_BYTES
            + Math.max(direct / 16, Math.min(direct / 4, logBuffers(config)));
    long budget = Math.max(EngineResources.MIN_MEMTABLE_BUDGET_BYTES, (direct - others) / 2);
    return config.isAuto(Setting.ENGINE_MEMTABLE_BYTES)
        ? budget
        : Math.max(budget, config.get(Setting.ENGINE_MEMTABLE_BYTES));
  }

  /** Each group's log has a write buffer. A node leads a group per four CPUs, and follows two. */
  private static long logBuffers(NodeConfig config) {
    int configured = config.get(Setting.CLUSTER_GROUPS);
    long groups = configured > 0 ? configured : config.capacity().processors() / 4 * 3;
    return groups * RaftSettings.defaults().entryBytes();
  }

  /** Level sizes are tuned to 64 MiB, so a larger budget serves more shards instead. */
  static long memtable(NodeConfig config) {
    return Math.min(64 * MIB, config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES) / 4);
  }

  /** Readers mostly wait for the disk. Each has a queue in the heap. */
  static int diskReaders(NodeConfig config) {
    Capacity capacity = config.capacity();
    long readers = Math.min(4L * capacity.processors(), capacity.heapBytes() / (64 * MIB));
    return (int) clamp(readers, 4, 64);
  }

  /** Long requests only copy memory, and must leave most CPUs to short ones. Each has a queue. */
  static int longRequestWorkers(NodeConfig config) {
    Capacity capacity = config.capacity();
    return (int)
        clamp(Math.min(capacity.processors() / 4, capacity.heapBytes() / (256 * MIB)), 1, 16);
  }

  /** One buffer for each reader, and as many for compactions and transfers. */
  static long directIoBuffers(NodeConfig config) {
    long buffers = 2L * config.get(Setting.REQUESTS_DISK_READ_WORKERS);
    return clamp(buffers * DirectIo.MIN_BUFFER_BYTES, 4 * MIB, 16 * MIB);
  }

  private static long clamp(long value, long least, long most) {
    return Math.max(least, Math.min(most, value));
  }

  /** Names the settings with which the node would run out of memory or of files. */
  static void check(NodeConfig config, List<String> violations) {
    long heap = config.capacity().heapBytes();
    Pool onHeap = new Pool("heap", heap, "-Xmx", violations);
    long calls = onHeap.take(config, Setting.CLIENTS_CALL_BYTES, heap / 2);
    onHeap.take(
        config, Setting.ENGINE_BLOCK_CACHE_BYTES, heap - calls - Math.max(32 * MIB, heap / 8));

    long direct = config.capacity().directBytes();
    Pool offHeap = new Pool("off-heap limit", direct, "-XX:MaxDirectMemorySize=", violations);
    long clients =
        offHeap.take(config, Setting.CLIENTS_CALL_BYTES, direct / 3)
            + offHeap.take(config, Setting.CLIENTS_RECEIVE_BYTES, direct / 4);
    long rest =
        direct
            - TRANSPORT_BYTES
            - offHeap.take(config, Setting.ENGINE_DIRECT_IO_BUFFER_BYTES, direct / 4);
    // A given budget need not allow for the peaks of memtables and of clients at once.
    offHeap.take(config, sourceOfBudget(config), Math.min(rest / 2, rest - clients));

    long files = config.capacity().openFiles();
    if (config.get(Setting.CLIENTS_MAX_CONNECTIONS) > files / 2) {
      violations.add(
          Setting.CLIENTS_MAX_CONNECTIONS
              + " may take half of the limit of "
              + files
              + " open files. Lower it, or raise the limit (ulimit -n, LimitNOFILE)");
    }
  }

  /** The setting to lower when the memtable budget is too large. */
  private static Setting<Long> sourceOfBudget(NodeConfig config) {
    Setting<Long> budget = Setting.ENGINE_MEMTABLE_BUDGET_BYTES;
    Setting<Long> memtable = Setting.ENGINE_MEMTABLE_BYTES;
    return config.isAuto(budget) && config.get(budget).equals(config.get(memtable))
        ? memtable
        : budget;
  }

  private record Pool(String name, long bytes, String flag, List<String> violations) {
    /** Returns what fits, so that one mistake is not blamed on the next setting too. */
    long take(NodeConfig config, Setting<Long> setting, long available) {
      long wanted = config.get(setting);
      if (wanted > available) {
        violations.add(
            String.format(
                Locale.ROOT,
                "%s is %s, but the %s of %s has only %s left. Lower it, or give the node more memory:"
                    + " a higher container limit, SILKKV_MEMORY_MIB, or SILKKV_JAVA_OPTS=%sSIZE",
                setting,
                sizeText(wanted),
                name,
                sizeText(bytes),
                sizeText(Math.max(0, available)),
                flag));
      }
      return Math.min(wanted, available);
    }
  }

  /**
   * Who turns the optimizing compiler off wants a quick start, and a small heap has no memory to
   * spare.
   */
  static int warmUpMillis(Capacity capacity) {
    String topTier =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("TieredStopAtLevel")
            .getValue();
    return topTier.equals("4") && capacity.heapBytes() >= Capacity.SMALL.heapBytes() ? 20_000 : 0;
  }
}
