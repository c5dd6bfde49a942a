package io.silkkv.node.platform.config;

import io.silkkv.engine.setting.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Makes a configuration without a file, and without resolving its host names. */
public final class Configs {
  private Configs() {}

  /** Reads settings as {@code --set} takes them. */
  public static Map<Setting<?>, Object> parse(String... settings) {
    Map<Setting<?>, Object> given = new HashMap<>();
    for (String text : settings) {
      String key = text.substring(0, text.indexOf('='));
      given.put(Setting.CATALOG.find(key, null), text.substring(key.length() + 1));
    }
    return given;
  }

  /** The defaults, a data directory, and settings as {@code --set} takes them. */
  public static NodeConfig with(String... settings) {
    Map<Setting<?>, Object> given = parse(settings);
    given.putIfAbsent(Setting.NODE_DATA_DIR, "/data");
    return of(given);
  }

  /**
   * @param given values as YAML would give them
   */
  public static NodeConfig of(Map<Setting<?>, Object> given) {
    Values values = Values.NONE;
    for (Map.Entry<Setting<?>, Object> each : given.entrySet()) {
      values = values.read(each.getKey(), each.getValue());
    }
    return new NodeConfig(values, given, Capacity.SMALL, List.of());
  }
}
