package io.silkkv.ops.bench.engine;

import io.silkkv.engine.EngineOptions;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Options of SilkKV's engine: for all its systems, or for further ones to compare with. */
final class EngineVariants {
  private static final String PREFIX = "silkkv-";

  @Option(
      names = "--engine-option",
      paramLabel = "KEY=VALUE",
      description = "An engine option of all silkkv systems, e.g. level-base-bytes=64MiB.")
  private List<String> common = List.of();

  @Option(
      names = "--variant",
      paramLabel = "NAME:KEY=VALUE",
      description =
          "Adds the system silkkv-NAME: the first of --systems with another engine option."
              + " Several of a name add up.")
  private List<String> variants = List.of();

  /**
   * The named systems with their options, followed by the variants.
   *
   * @throws OpsException for a name that is taken, or an option that the engine would refuse
   */
  List<EngineSystems.Chosen> addTo(List<EngineSystems.Chosen> named) {
    EngineSystems.Chosen first = named.get(0);
    Map<String, String> shared = new HashMap<>();
    common.forEach(text -> put(shared, text, "--engine-option", text));
    Map<String, Map<String, String>> byLabel = new LinkedHashMap<>();
    for (String text : variants) {
      int colon = text.indexOf(':');
      String label = PREFIX + text.substring(0, Math.max(0, colon));
      if (colon < 1 || named.stream().anyMatch(system -> system.label().equals(label))) {
        throw refused("--variant", text, "it must be NAME:KEY=VALUE, with a name of its own");
      }
      if (!first.name().startsWith(PREFIX)) {
        throw refused("--variant", text, "the first of --systems is not one of silkkv");
      }
      Map<String, String> own = byLabel.computeIfAbsent(label, unused -> new HashMap<>(shared));
      put(own, text.substring(colon + 1), "--variant", text);
    }
    List<EngineSystems.Chosen> all = new ArrayList<>();
    named.forEach(system -> all.add(checked(system.as(system.label(), shared))));
    byLabel.forEach((label, own) -> all.add(checked(first.as(label, own))));
    return all;
  }

  private static void put(Map<String, String> options, String pair, String flag, String text) {
    int equals = pair.indexOf('=');
    if (equals < 1) {
      throw refused(flag, text, "it must hold KEY=VALUE with an engine option of the manual");
    }
    options.put(pair.substring(0, equals), pair.substring(equals + 1));
  }

  private static EngineSystems.Chosen checked(EngineSystems.Chosen system) {
    try {
      var unused = EngineOptions.DEFAULTS.with(system.options());
      return system;
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, system.label() + ": " + e.getMessage());
    }
  }

  private static OpsException refused(String flag, String text, String remedy) {
    return new OpsException(ExitCode.BAD_INPUT, flag + " is '" + text + "', but " + remedy);
  }
}
