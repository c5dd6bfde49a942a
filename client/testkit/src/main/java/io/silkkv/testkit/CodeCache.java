package io.silkkv.testkit;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.UnaryOperator;

/**
 * Checks that the JVM has space for the compiled code of an embedded cluster. Each node has its own
 * class loader, so its code is compiled anew. {@code -XX:TieredStopAtLevel=1} shrinks the code
 * cache from 240 to 48 MiB; once that is full, any thread of the JVM may die of a {@link
 * VirtualMachineError}, and the size cannot be changed at run time.
 */
final class CodeCache {
  /** For each node, and once more for the application. A busy node compiles about 20 MiB. */
  private static final long SHARE_MIB = 24;

  private CodeCache() {}

  /** Throws an {@link IllegalStateException} that names the flags, if the cache is too small. */
  static void require(int nodes) {
    try {
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      if (jvm != null) {
        require(nodes, option -> jvm.getVMOption(option).getValue());
      }
    } catch (IllegalArgumentException notHotSpot) {
      // Other JVMs have neither these options nor this limit.
    }
  }

  static void require(int nodes, UnaryOperator<String> options) {
    int level = Integer.parseInt(options.apply("TieredStopAtLevel"));
    // Without the quick compiler, only a small part of the code is compiled.
    boolean compilesEarly = Boolean.parseBoolean(options.apply("TieredCompilation")) && level > 0;
    long reservedMib = Long.parseLong(options.apply("ReservedCodeCacheSize")) >> 20;
    long neededMib = SHARE_MIB * (nodes + 1);
    if (compilesEarly && reservedMib < neededMib) {
      throw new IllegalStateException(
          "the embedded cluster needs a code cache of "
              + neededMib
              + " MiB, but this JVM has "
              + reservedMib
              + " MiB"
              + (level < 4 ? " with -XX:TieredStopAtLevel=" + level : "")
              + "; start it with -XX:ReservedCodeCacheSize=240m");
    }
  }
}
