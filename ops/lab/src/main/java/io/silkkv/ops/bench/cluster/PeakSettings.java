package io.silkkv.ops.bench.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The settings of SilkKV's nodes under peaks, as {@code key=value}. */
final class PeakSettings {
  private static final String POLICY = "io.policy";
  private static final String OPTIONS = "engine.options";
  private static final long FILLING_MEMTABLE_BYTES = 32 << 20;

  /** Level 0 is never due, and never full. */
  static final String NO_COMPACTION =
      OPTIONS + "=l0-compaction-trigger=1000,l0-stop-writes=10000,level-base-bytes=1024GiB";

  private PeakSettings() {}

  /** For the load: the workload's own, and over them those of the system's variant. */
  static List<String> measured(PeakPlan plan, String system) {
    return lines(measuredByKey(plan, system, plan.resources().memtableBytes()));
  }

  /** For the pre-fill: flushes alone, as fast as they go. */
  static List<String> filling(PeakPlan plan, String system) {
    Map<String, String> settings = measuredByKey(plan, system, FILLING_MEMTABLE_BYTES);
    set(settings, POLICY + "=none");
    if (plan.variants().libraries(system).isEmpty()) {
      set(settings, "node.warm-up-millis=0");
    }
    set(settings, NO_COMPACTION + ",delete-bytes-per-second=0");
    return lines(settings);
  }

  private static Map<String, String> measuredByKey(
      PeakPlan plan, String system, long memtableBytes) {
    Map<String, String> settings = new LinkedHashMap<>();
    set(settings, "engine.memtable-bytes=" + memtableBytes);
    ClusterSystem.Scale scale = plan.scale();
    set(settings, OPTIONS + "=level-base-bytes=" + scale.levelBaseBytes());
    set(settings, OPTIONS + "=target-file-bytes=" + scale.fileBytes());
    if (plan.shards() > 1) {
      set(settings, "cluster.groups=" + plan.shards());
    }
    // A node starts before its limit holds, so a probe would find the speed of memory.
    set(settings, "io.probe-millis=0");
    // All nodes restart after the pre-fill. Another build may not know this setting.
    if (plan.variants().libraries(system).isEmpty()) {
      set(settings, "node.warm-up-after-outage=true");
    }
    if (plan.fault() == Fault.CHECKPOINT) {
      set(settings, "raft.keep-log-millis=2s");
    }
    plan.variants().settings(system).forEach(setting -> set(settings, setting));
    if (!settings.containsKey("io.device-rate")) {
      settings.put(POLICY, withBudget(settings.getOrDefault(POLICY, "auto"), plan.limit()));
    }
    return settings;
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
  private static void set(Map<String, String> settings, String setting) {
    String[] sides = setting.split("=", 2);
    String key = sides[0];
    settings.merge(key, sides[1], (old, now) -> key.equals(OPTIONS) ? old + "," + now : now);
  }

  private static List<String> lines(Map<String, String> settings) {
    return settings.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }
}
