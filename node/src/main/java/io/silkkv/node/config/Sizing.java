package io.silkkv.node.config;

import static io.silkkv.node.config.ValueType.sizeText;

import io.silkkv.engine.io.DirectIo;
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
    return Math.min(heap, GIB) / 4 + Math.max(0, heap - GIB) / 2;
  }

  /** Memtables may take twice their budget for a moment; that leaves a fifth for buffers. */
  static long memtableBudget(NodeConfig config) {
    return Math.max(8 * MIB, config.capacity().directBytes() * 2 / 5);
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

  /** One buffer for each reader, and as many for compactions and transfers. */
  static long directIoBuffers(NodeConfig config) {
    long buffers = 2L * config.get(Setting.REQUESTS_DISK_READ_WORKERS);
    return clamp(buffers * DirectIo.MIN_BUFFER_BYTES, 4 * MIB, 16 * MIB);
  }

  private static long clamp(long value, long least, long most) {
    return Math.max(least, Math.min(most, value));
  }

  /** Names the settings that would end the node with an OutOfMemoryError. */
  static void check(NodeConfig config, List<String> violations) {
    long heap = config.capacity().heapBytes();
    Pool onHeap = new Pool("heap", heap, "-Xmx", violations);
    onHeap.check(config, Setting.ENGINE_BLOCK_CACHE_BYTES, heap - Math.max(64 * MIB, heap / 4));

    long direct = config.capacity().directBytes();
    Pool offHeap = new Pool("off-heap limit", direct, "-XX:MaxDirectMemorySize=", violations);
    long buffers = Math.min(direct / 2, config.get(Setting.ENGINE_DIRECT_IO_BUFFER_BYTES));
    offHeap.check(config, Setting.ENGINE_DIRECT_IO_BUFFER_BYTES, direct / 2);
    offHeap.check(
        config, Setting.ENGINE_MEMTABLE_BUDGET_BYTES, (direct - buffers - TRANSPORT_BYTES) / 2);
  }

  private record Pool(String name, long bytes, String flag, List<String> violations) {
    void check(NodeConfig config, Setting<Long> setting, long room) {
      long wanted = config.get(setting);
      if (wanted > room) {
        violations.add(
            String.format(
                Locale.ROOT,
                "%s is %s, but the %s of %s has room for %s. Lower it, or give the node more memory:"
                    + " a higher container limit, SILKKV_MEMORY_MIB, or SILKKV_JAVA_OPTS=%sSIZE",
                setting,
                sizeText(wanted),
                name,
                sizeText(bytes),
                sizeText(Math.max(0, room)),
                flag));
      }
    }
  }
}
