package io.silkkv.ops.bench.system;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * SilkKV under several names, each with other settings of its nodes or another build, so that they
 * can be measured beside each other in one run.
 *
 * @param common {@code key=value} of all nodes
 * @param own those of each system, by its name
 * @param builds the launchers of systems that are another build
 */
public record SilkVariants(
    List<String> common, Map<String, List<String>> own, Map<String, Path> builds) {
  /** SilkKV with its default settings. */
  public static final String DEFAULTS = "silkkv";

  /** With a background client. */
  public static final String BACKGROUND = "silkkv-background";

  /** With a client that uses an I/O thread per two CPUs, however busy they are. */
  public static final String THREADS = "silkkv-threads";

  /** With TLS and access control. */
  public static final String TLS = "silkkv-tls";

  /** Behind the Redis gateway. */
  public static final String RESP = "silkkv-resp";

  /**
   * Reads the keys {@code nodes.SETTING}, {@code variants.NAME.SETTING} and {@code builds.NAME}.
   */
  public static SilkVariants read(ScenarioFile file) {
    Map<String, List<String>> own = new LinkedHashMap<>();
    Stream.of(DEFAULTS, TLS, BACKGROUND, THREADS, RESP).forEach(name -> own.put(name, List.of()));
    variants(file).forEach((name, settings) -> own.put(name, checked(settings)));
    Map<String, Path> builds = new HashMap<>();
    for (Map.Entry<String, String> build : file.below("builds.").entrySet()) {
      Path script = Path.of(build.getValue(), "ops", "bin", "silkkv").toAbsolutePath();
      if (!Files.isExecutable(script)) {
        throw ScenarioFile.refused(
            "builds." + build.getKey() + " must name a checkout, but there is no " + script);
      }
      own.putIfAbsent(DEFAULTS + "-" + build.getKey(), List.of());
      builds.put(DEFAULTS + "-" + build.getKey(), script);
    }
    return new SilkVariants(checked(file.below("nodes.")), own, builds);
  }

  /**
   * The settings of {@code silkkv-none}, which has no I/O scheduler, and of a scenario's variants.
   */
  public static Map<String, Map<String, String>> variants(ScenarioFile file) {
    Map<String, Map<String, String>> all = new LinkedHashMap<>();
    all.put("silkkv-none", new LinkedHashMap<>(Map.of("io.policy", "none")));
    for (Map.Entry<String, String> setting : file.below("variants.").entrySet()) {
      String[] parts = setting.getKey().split("\\.", 2);
      if (parts.length < 2) {
        throw ScenarioFile.refused(
            "variants." + parts[0] + " lacks a setting: write variants." + parts[0] + ".SETTING");
      }
      all.computeIfAbsent(DEFAULTS + "-" + parts[0], name -> new LinkedHashMap<>())
          .put(parts[1], setting.getValue());
    }
    return all;
  }

  private static List<String> checked(Map<String, String> settings) {
    List<String> lines =
        settings.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    try {
      NodeConfigLoader.checkEach(Map.of(), lines);
    } catch (ConfigException e) {
      throw ScenarioFile.refused(String.valueOf(e.getMessage()));
    }
    ClusterRequest.checkSettings(lines);
    return lines;
  }

  /**
   * Reads the key {@code systems}: names of SilkKV, and those of the peers that the scenario can
   * have.
   */
  public List<String> systems(ScenarioFile file, List<String> peers) {
    Map<String, String> known = Maps.toMap(Iterables.concat(own.keySet(), peers), name -> name);
    return file.list("systems", 1, name -> Choice.of("system", name, known));
  }

  /** What starts the processes of a system. */
  public Launcher launcher(String system) {
    Launcher ours = Launcher.ofThisProcess();
    return new Launcher(builds.getOrDefault(system, ours.script()), ours.javaHome());
  }

  /** The jars of a system that is another build. */
  public Optional<Path> libraries(String system) {
    return Optional.ofNullable(builds.get(system))
        .map(script -> script.resolveSibling("../target/dist/lib"));
  }

  /** Whether a system's name is one of SilkKV. */
  public static boolean isSilkKv(String system) {
    return system.startsWith(DEFAULTS);
  }

  /** {@code key=value} for all nodes of a system. */
  public List<String> settings(String system) {
    return Stream.concat(common.stream(), own.getOrDefault(system, List.of()).stream()).toList();
  }
}
