package io.silkkv.node.platform.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * What a node may use. Settings that are {@code auto} follow from it, and the others must fit.
 *
 * @param heapBytes limit of the heap
 * @param directBytes limit of off-heap memory
 * @param processors CPUs, after affinity and quotas
 * @param openFiles limit of file descriptors
 */
public record Capacity(long heapBytes, long directBytes, int processors, long openFiles) {
  /** For one of several nodes in a JVM: the memory of a node of {@code silkkv up}. */
  public static final Capacity SMALL = new Capacity(256L << 20, 704L << 20, 2, 4096);

  /** Descriptors for SST and blob files. The rest is for connections, logs and manifests. */
  public long openTableFiles() {
    return openFiles / 4;
  }

  /** All of this JVM, whose limits the launcher derives from the machine. */
  public static Capacity ofThisProcess() {
    long heap = Runtime.getRuntime().maxMemory();
    long direct =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    // Without the flag, the JVM allows as much as heap.
    return new Capacity(
        heap,
        direct > 0 ? direct : heap,
        Runtime.getRuntime().availableProcessors(),
        files > 0 ? files : Integer.MAX_VALUE);
  }
}
