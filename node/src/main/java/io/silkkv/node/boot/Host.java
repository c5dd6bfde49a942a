package io.silkkv.node.boot;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.Plural;
import io.silkkv.router.tls.Musl;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and logs the resources of a starting node's machine, and loads the native libraries. */
public final class Host {
  private static final Logger LOG = LoggerFactory.getLogger(Host.class);

  /** The package of the node's Netty. */
  private static final String NETTY = "io.netty";

  /** The smallest CPU quota, in cores, at which a node keeps its goodput in an overload. */
  private static final double MIN_CPUS = 0.5;

  private Host() {}

  /**
   * The warning for a node with less than the smallest CPU quota that goodput is promised for.
   *
   * @param cpus what quota and affinity allow; 0 if unknown
   */
  public static Optional<String> sizeWarning(double cpus) {
    if (cpus <= 0 || cpus >= MIN_CPUS) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "this node is small: it may use %.2f CPUs. Its answers stay correct, but in an overload"
                + " it may serve few calls and recover slowly; give it at least %.1f",
            cpus,
            MIN_CPUS));
  }

  /** Logs what the node has, how it divides that, and what it ignores. */
  public static void log(NodeConfig config) {
    Capacity capacity = config.capacity();
    LOG.info(
        "{}, heap {} MiB, off-heap {} MiB, GC {}: block cache {} MiB, memtables {} MiB"
            + " (flushed at {} MiB), {} disk readers, {} client connections",
        Plural.of(capacity.processors(), "CPU"),
        capacity.heapBytes() >> 20,
        capacity.directBytes() >> 20,
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(GarbageCollectorMXBean::getName)
            .map(name -> name.split(" ", 2)[0])
            .findFirst()
            .orElse("none"),
        config.get(Setting.ENGINE_BLOCK_CACHE_BYTES) >> 20,
        config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES) >> 20,
        config.engineOptions().get(EngineOption.MEMTABLE_BYTES) >> 20,
        config.get(Setting.REQUESTS_DISK_READ_WORKERS),
        config.get(Setting.CLIENTS_MAX_CONNECTIONS));
    config.warnings().forEach(LOG::warn);
    if (config.get(Setting.NODE_ALLOW_NON_LOOPBACK) && !config.authenticatesAll()) {
      LOG.warn("node.allow-non-loopback is on: these settings let anybody connect");
    }
  }

  /**
   * Loads native libraries, through the data directory when the temporary one is {@code noexec}.
   * Comes before any use of Netty, which would silently go without epoll.
   */
  public static void loadLibraries(Path dataDir) {
    String usable = NativeLibraries.load(dataDir).toString();
    System.getProperties().putIfAbsent(NETTY + ".native.workdir", usable);
    Musl.avoidBoringSsl(NETTY);
  }
}
