package io.silkkv.node.platform.config;

import com.google.common.base.Ascii;
import io.silkkv.engine.setting.Values;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Gathers raw values per setting: file first, then environment, then {@code --set}; a later source
 * wins. Problems are collected, so that a user sees all of them at once.
 */
final class ConfigSource {
  private static final String VARIABLE_PREFIX = "SILKKV_";

  /** Variables of the launcher, which share the prefix but are no settings. */
  private static final Set<String> LAUNCHER_VARIABLES =
      Set.of(
          "SILKKV_JAVA_HOME",
          "SILKKV_JAVA_OPTS",
          "SILKKV_ENDPOINT",
          "SILKKV_ENDPOINTS_ONLY",
          "SILKKV_EXPECTED_CLUSTER_ID",
          "SILKKV_CACERT",
          "SILKKV_CERT",
          "SILKKV_KEY",
          "SILKKV_TOKEN",
          "SILKKV_TOKEN_FILE",
          "SILKKV_MEMORY_MIB",
          "SILKKV_CPUS",
          "SILKKV_REBUILD");

  /** What Kubernetes sets in each pod for a Service whose name begins with "silkkv". */
  static final Pattern SERVICE_LINK =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT_.*|PORT|PORT_\\d+_(TCP|UDP|SCTP).*)");

  /** Each is compared with all settings, for a suggestion. */
  private static final int UNKNOWN_KEYS_NAMED = 20;

  /** Longer than any setting. */
  private static final int KEY_CHARS_SHOWN = 100;

  /** Edit distance up to which an unknown variable is taken for a typo. */
  private static final int TYPO_DISTANCE = 2;

  private final Map<Setting<?>, Object> given = new LinkedHashMap<>();

  /** Where each given value was written, for messages. */
  private final Map<Setting<?>, String> sources = new HashMap<>();

  private final List<String> violations;
  private final List<String> warnings;
  private int unknownKeys;

  ConfigSource(List<String> violations, List<String> warnings) {
    this.violations = violations;
    this.warnings = warnings;
  }

  void readFile(Path file) {
    try {
      if (YamlFile.read(file) instanceof Map<?, ?> map) {
        flatten(file, "", map);
        if (unknownKeys > UNKNOWN_KEYS_NAMED) {
          violations.add(
              file
                  + " has "
                  + Plural.of(unknownKeys - UNKNOWN_KEYS_NAMED, "more unknown setting")
                  + "; is it the configuration file?");
        }
      } else {
        violations.add(file + " holds no settings; it must be a YAML map, e.g. 'node: {id: n1}'");
      }
    } catch (NoSuchFileException e) {
      violations.add("configuration file " + file + " does not exist");
    } catch (AccessDeniedException e) {
      violations.add("this user has no permission to read configuration file " + file);
    } catch (IOException e) {
      violations.add("cannot read configuration file " + file + ": " + e.getMessage());
    } catch (IllegalArgumentException e) {
      violations.add("cannot use configuration file " + file + ": " + e.getMessage());
    }
  }

  private void flatten(Path file, String prefix, Map<?, ?> map) {
    map.forEach((name, value) -> {
      String key = Ascii.truncate(prefix + name, KEY_CHARS_SHOWN, "...");
      boolean known = Setting.CATALOG.knows(key);
      if (!known && value instanceof Map<?, ?> section) {
        flatten(file, key + ".", section);
      } else if ((value != null || !isSection(key))
          && (known || ++unknownKeys <= UNKNOWN_KEYS_NAMED)) {
        put(key, value == null ? "" : value, file.toString());
      }
    });
  }

  /** A section is empty when all its settings are commented out. */
  private boolean isSection(String name) {
    return Setting.CATALOG.all().stream().anyMatch(setting -> setting.key().startsWith(name + "."));
  }

  /**
   * A misspelt variable is refused like a misspelt key: the node would run without its setting. Any
   * other unknown one may be another program's, and only warns. Their values may be secrets.
   */
  void readEnvironment(Map<String, String> environment) {
    List<String> links = new ArrayList<>();
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      String name = variable.getKey();
      if (!name.startsWith(VARIABLE_PREFIX) || LAUNCHER_VARIABLES.contains(name)) {
        continue;
      }
      String key = key(name);
      if (SERVICE_LINK.matcher(name).matches()) {
        links.add(name);
      } else if (Setting.CATALOG.knows(key) && variable(key).equals(name)) {
        put(key, variable.getValue(), "the environment, as " + name);
      } else {
        String unknown = "unknown environment variable " + name;
        Setting.CATALOG
            .nearest(key, TYPO_DISTANCE)
            .ifPresentOrElse(
                near ->
                    violations.add(
                        unknown + "; did you mean '" + variable(near) + "'? If not, unset it"),
                () -> warnings.add(unknown + " is ignored"));
      }
    }
    if (!links.isEmpty()) {
      warnings.add("variables that look like Kubernetes service links are ignored: " + links);
    }
  }

  /** The environment variable of a key. */
  static String variable(String key) {
    return VARIABLE_PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** The other way round: a key has one dot, behind its first word. */
  private static String key(String variable) {
    String words = variable.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT);
    return words.replaceFirst("_", ".").replace('_', '-');
  }

  /** Takes {@code key=value}. */
  void readOverride(String override) {
    int equals = override.indexOf('=');
    if (equals <= 0) {
      violations.add("--set " + override + " is not key=value, e.g. --set raft.pipeline-entries=2");
    } else {
      put(override.substring(0, equals), override.substring(equals + 1), "--set");
    }
  }

  private void put(String key, Object value, String source) {
    try {
      Setting<?> setting = Setting.CATALOG.find(key, source);
      given.put(setting, value);
      sources.put(setting, source);
    } catch (IllegalArgumentException e) {
      violations.add(String.valueOf(e.getMessage()));
    }
  }

  /** What was gathered, as it was written. */
  Map<Setting<?>, Object> given() {
    return given;
  }

  /** What was gathered, parsed and without what is wrong. */
  Values parse() {
    Values values = Values.NONE;
    for (Map.Entry<Setting<?>, Object> each : given.entrySet()) {
      try {
        values = values.read(each.getKey(), each.getValue());
      } catch (IllegalArgumentException e) {
        violations.add(e.getMessage() + " (in " + sources.get(each.getKey()) + ")");
      }
    }
    return values;
  }
}
