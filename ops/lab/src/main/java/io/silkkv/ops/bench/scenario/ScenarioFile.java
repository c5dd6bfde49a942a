package io.silkkv.ops.bench.scenario;

import com.google.common.collect.Maps;
import io.silkkv.engine.api.Quantities;
import io.silkkv.node.platform.config.YamlFile;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * The keys of a scenario: a YAML file, over the file that it {@code extends}, under its {@code
 * trial} keys if those are wanted, and under {@code --set}. Nested maps become keys with dots, and
 * a list is its values with commas between them. Each read throws an {@link OpsException} that
 * names the key and what it takes. For one thread.
 */
public final class ScenarioFile {
  private static final String SUFFIX = ".yaml";
  private static final String TRIAL = "trial.";
  private static final int MAX_BASES = 8;

  private final Map<String, String> values = new LinkedHashMap<>();
  private final Set<String> asked = new TreeSet<>();

  private ScenarioFile() {}

  /** Reads a built-in scenario, or a file whose name ends in {@code .yaml}. */
  public static ScenarioFile load(String name, boolean trial, Map<String, String> overrides)
      throws IOException {
    ScenarioFile file = new ScenarioFile();
    file.read(name, Path.of(""), 0);
    Map<String, String> tiny = file.below(TRIAL);
    file.values.keySet().removeIf(key -> key.startsWith(TRIAL));
    file.asked.clear();
    file.values.putAll(trial ? tiny : Map.of());
    file.values.putAll(overrides);
    return file;
  }

  /** The built-in scenarios, each with the comment that is its first line. */
  public static SortedMap<String, String> builtIn() throws IOException {
    SortedMap<String, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.list(BuiltIn.DIRECTORY)) {
      for (Path file : files.toList()) {
        all.put(
            file.getFileName().toString().replace(SUFFIX, ""),
            Files.readAllLines(file).get(0).substring(2));
      }
    }
    return all;
  }

  /** Opens the jar at the first use, for the life of the process. */
  private static final class BuiltIn {
    static final Path DIRECTORY = open().resolve("io/silkkv/ops/scenarios");

    private static Path open() {
      try {
        Path classes =
            Path.of(BuiltIn.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        return Files.isDirectory(classes)
            ? classes
            : FileSystems.newFileSystem(classes).getPath("/");
      } catch (IOException | URISyntaxException e) {
        throw new IllegalStateException("the built-in scenarios cannot be read", e);
      }
    }
  }

  private void read(String name, Path directory, int depth) throws IOException {
    boolean own = name.endsWith(SUFFIX) || name.endsWith(".yml");
    if (!own && !builtIn().containsKey(name)) {
      throw Choice.unknown("scenario", name, builtIn().keySet());
    }
    Path path = own ? directory.resolve(name) : BuiltIn.DIRECTORY.resolve(name + SUFFIX);
    if (depth > MAX_BASES) {
      throw refused(path + " extends itself");
    }
    Map<String, String> keys = new LinkedHashMap<>();
    try {
      if (!(YamlFile.read(path) instanceof Map<?, ?> tree)) {
        throw refused(path + " must have lines of the form 'key: value'");
      }
      flatten("", tree, keys);
    } catch (IllegalArgumentException | IOException e) {
      throw refused(
          path
              + " cannot be read: "
              + (Files.exists(path) ? e.getMessage() : "there is no such file"));
    }
    String base = keys.remove("extends");
    if (base != null) {
      read(base, path.resolveSibling(""), depth + 1);
    }
    values.putAll(keys);
  }

  private static void flatten(String key, @Nullable Object value, Map<String, String> into) {
    if (value instanceof Map<?, ?> map) {
      map.forEach((name, inner) -> flatten((key.isEmpty() ? "" : key + ".") + name, inner, into));
    } else {
      into.put(
          key,
          value instanceof List<?> list
              ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
              : Objects.toString(value, ""));
    }
  }

  /** Gives a key a value unless it has one. */
  public void assume(String key, Object value) {
    values.putIfAbsent(key, value.toString());
  }

  /** Whether the key is there, with a value that matches a pattern. */
  public boolean has(String key, String pattern) {
    return values.containsKey(key) && values.get(key).matches(pattern);
  }

  public String text(String key) {
    asked.add(key);
    String value = values.get(key);
    if (value == null) {
      throw refused("the scenario lacks the key " + key + "; add it, or 'extends: SCENARIO'");
    }
    return value.strip();
  }

  /** The keys that begin with a prefix, without it. */
  public Map<String, String> below(String prefix) {
    Map<String, String> found = new LinkedHashMap<>();
    asked.add(prefix + "*");
    values.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .forEach(key -> found.put(key.substring(prefix.length()), text(key)));
    return found;
  }

  /** Different values, and at least one unless none is allowed. */
  public <T> List<T> list(String key, int least, Function<String, T> reader) {
    List<T> list =
        Stream.of(text(key).split(",", -1))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .map(each -> parse(key, each, reader))
            .toList();
    if (list.size() < least || Set.copyOf(list).size() < list.size()) {
      throw refused(key + " is '" + text(key) + "', but must list one or more values, each once");
    }
    return list;
  }

  public <T> T choice(String key, Map<String, T> choices) {
    return Choice.of(key, text(key), new TreeMap<>(choices));
  }

  /** The constants of an enum by the names that scenarios have for them. */
  public static <E extends Enum<E>> Map<String, E> names(Class<E> type) {
    return Maps.uniqueIndex(EnumSet.allOf(type), ScenarioFile::name);
  }

  /** In small letters, with dashes. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean flag(String key) {
    return choice(key, Map.of("true", true, "false", false));
  }

  public double number(String key, double least, double most) {
    return within(key, parse(key, text(key), Double::valueOf), least, most);
  }

  public int count(String key, int least, int most) {
    return within(key, parse(key, text(key), ScenarioFile::count), least, most);
  }

  /** A {@linkplain Quantities#whole whole number}; else a {@link NumberFormatException}. */
  public static int count(String text) {
    try {
      return Math.toIntExact(Quantities.whole(text));
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new NumberFormatException(text);
    }
  }

  /** A size or a rate of bytes. */
  public long bytes(String key, long least, long most) {
    return within(
        key,
        parse(
            key, text(key), key.endsWith("limit") ? Quantities::bytesPerSecond : Quantities::bytes),
        (double) least,
        (double) most);
  }

  /** A duration of at most a day. */
  public double seconds(String key, double least) {
    return within(key, parse(key, text(key), new Units.Seconds()::convert), least, 86_400);
  }

  /** A duration of at most an hour. */
  public int wholeSeconds(String key, int least) {
    return within(key, parse(key, text(key), new Units.WholeSeconds()::convert), least, 3_600);
  }

  /** A duration of at most an hour. */
  public int millis(String key) {
    return within(key, parse(key, text(key), new Units.Millis()::convert), 1, 3_600_000);
  }

  /** Returns the value of a key if it is in range. */
  public static <N extends Number> N within(String key, N value, double least, double most) {
    if (!(value.doubleValue() >= least && value.doubleValue() <= most)) {
      throw refused(key + " is " + value + ", but must be " + plain(least) + " to " + plain(most));
    }
    return value;
  }

  private static String plain(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }

  private static <T> T parse(String key, String text, Function<String, T> reader) {
    try {
      return reader.apply(text);
    } catch (NumberFormatException e) {
      throw refused(
          key
              + " is '"
              + text
              + "', but must be a "
              + (text.contains(".") ? "whole " : "")
              + "number");
    } catch (IllegalArgumentException | TypeConversionException e) {
      throw refused(key + ": " + e.getMessage());
    }
  }

  /** After all reads: refuses a key that nobody has asked for. */
  public void refuseUnknownKeys() {
    for (String key : values.keySet()) {
      if (!asked.contains(key)) {
        throw Choice.unknown("key", key, asked);
      }
    }
  }

  public static OpsException refused(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }
}
