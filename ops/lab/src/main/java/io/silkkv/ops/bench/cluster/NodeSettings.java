package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.system.SilkReplicas;
import io.silkkv.ops.environment.CloudProfile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the nodes of one system of SilkKV run with in an environment. Settings are {@code
 * key=value}.
 */
record NodeSettings(ClusterEnvironment environment, String system) {
  private static final String POLICY = "io.policy";
  private static final String OPTIONS = "engine.options";

  /** For the load: those of the profile, then the environment's own, then the system's variant. */
  List<String> measured() {
    return with(List.of());
  }

  /** For a load without limits, which leaves the tree in its natural shape. */
  List<String> unlimited() {
    // Another build may not know the second setting.
    return with(
        isThisBuild()
            ? List.of(POLICY + "=none", "node.warm-up-millis=0")
            : List.of(POLICY + "=none"));
  }

  /** For a pre-fill that is compacted afterwards: large flushes alone, as fast as they go. */
  List<String> filling() {
    Map<String, String> settings = new LinkedHashMap<>();
    set(settings, unlimited());
    set(
        settings,
        List.of(
            "engine.memtable-bytes=32MiB",
            SilkReplicas.NO_COMPACTION + ",delete-bytes-per-second=0"));
    return lines(settings);
  }

  /** The variables from which a node derives its memory settings. */
  Map<String, String> variables() {
    long mib = environment.hardware().scale().memoryBytes() >> 20;
    return mib == 0 ? Map.of() : Map.of("SILKKV_MEMORY_MIB", Long.toString(mib));
  }

  private boolean isThisBuild() {
    return environment.variants().libraries(system).isEmpty();
  }

  private List<String> with(List<String> last) {
    Map<String, String> settings = new LinkedHashMap<>();
    ClusterLoad load = environment.load();
    CloudProfile cloud = load.cloud();
    if (cloud != null) {
      set(settings, cloud.settings(load.dataBytes(), load.shards()));
      set(settings, isThisBuild() ? List.of(cloud.iopsSetting()) : List.of());
    }
    if (!variables().isEmpty()) {
      // The node sizes its cache by its memory, just as a peer's page cache follows from that.
      settings.remove("engine.block-cache-bytes");
    }
    set(settings, environment.settings());
    set(settings, environment.variants().settings(system));
    long limit = environment.hardware().devices().limit();
    if (limit > 0 && !settings.containsKey("io.device-rate")) {
      settings.put(POLICY, withBudget(settings.getOrDefault(POLICY, "auto"), limit));
    }
    set(settings, last);
    return lines(settings);
  }

  /** A control group limits reads and writes each on its own. */
  private static String withBudget(String policy, long limit) {
    String budget = "silk:budget=" + 2 * limit + ",read=" + limit + ",write=" + limit;
    if (policy.equals("auto") || policy.equals("silk")) {
      return budget;
    }
    return policy.startsWith("silk:") && !policy.contains("budget=")
        ? budget + "," + policy.substring("silk:".length())
        : policy;
  }

  /** Engine options add up; of two with one name, a node takes the later. */
  private static void set(Map<String, String> settings, List<String> lines) {
    for (String line : lines) {
      String[] sides = line.split("=", 2);
      settings.merge(
          sides[0], sides[1], (old, now) -> sides[0].equals(OPTIONS) ? old + "," + now : now);
    }
  }

  private static List<String> lines(Map<String, String> settings) {
    return settings.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }
}
