package io.silkkv.node.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Makes a configuration without a file, and without resolving its host names. */
public final class Configs {
  private Configs() {}

  /** Reads settings as {@code --set} takes them. */
  public static Map<Setting<?>, Object> parse(String... settings) {
    Map<Setting<?>, Object> given = new HashMap<>();
    for (String text : settings) {
      String key = text.substring(0, text.indexOf('='));
      Setting<?> setting =
          Stream.of(Setting.values())
              .filter(each -> each.key().equals(key))
              .findAny()
              .orElseThrow(() -> new IllegalArgumentException("no setting is named " + key));
      given.put(setting, text.substring(key.length() + 1));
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
    Map<Setting<?>, Function<NodeConfig, ?>> values = new HashMap<>();
    for (Setting<?> setting : Setting.values()) {
      values.put(setting, setting.read(given.get(setting)));
    }
    return new NodeConfig(values, given, Capacity.SMALL, List.of());
  }
}
