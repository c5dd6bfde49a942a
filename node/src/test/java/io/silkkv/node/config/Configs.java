package io.silkkv.node.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Makes a configuration without a file, and without resolving its host names. */
public final class Configs {
  private Configs() {}

  /**
   * @param given values as YAML would give them
   */
  public static NodeConfig of(Map<Setting<?>, Object> given) {
    Map<Setting<?>, Function<NodeConfig, ?>> values = new HashMap<>();
    for (Setting<?> setting : Setting.values()) {
      values.put(setting, setting.read(given.get(setting)));
    }
    return new NodeConfig(values, given, Capacity.SMALL, List.of());
  }
}
