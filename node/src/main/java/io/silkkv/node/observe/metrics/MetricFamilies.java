package io.silkkv.node.observe.metrics;

import com.google.common.collect.Maps;
import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.platform.latency.LatencyHistogram.Counts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Metrics that are read from one snapshot, or from one of each owner, such as a shard. A thousand
 * shards have over 100,000 series, too many for a registry in a small heap. So they are declared
 * once, and a scrape streams them in Prometheus' text format. Names get the prefix {@code silkkv_},
 * and those of counters the suffix {@code _total}. Each needs its line in {@code
 * metrics.properties}.
 *
 * <p>Thread-safe once all are declared.
 *
 * @param <T> the snapshot
 */
public final class MetricFamilies<T> {
  /** Stands for the owner while a line is put together. */
  private static final String OWNER = "\0";

  private static final Properties HELP = help();

  private record Family(String name, String type, String help) {
    boolean isAmong(Set<String> names) {
      return names.isEmpty()
          || names.contains(name)
          || names.contains(name.replaceFirst("_total$", ""));
    }
  }

  /** A line is {@code head}, the owner, {@code tail}, and the value; there is none without that. */
  private record Series<T>(String head, String tail, Function<T, @Nullable Number> value) {}

  private final Supplier<Map<?, T>> owners;
  private final Map<String, String> labels;
  private final Map<Family, List<Series<T>>> families;

  /**
   * @param ownerLabel empty if there is only one owner, which is empty too
   * @param owners their snapshots, as of now
   */
  MetricFamilies(String ownerLabel, Supplier<Map<?, T>> owners) {
    this(
        owners, ownerLabel.isEmpty() ? Map.of() : Map.of(ownerLabel, OWNER), new LinkedHashMap<>());
  }

  private MetricFamilies(
      Supplier<Map<?, T>> owners, Map<String, String> labels, Map<Family, List<Series<T>>> all) {
    this.owners = owners;
    this.labels = labels;
    this.families = all;
  }

  /** Declares series with one more label. A constant of an enum is shown in lower case. */
  public MetricFamilies<T> with(String label, Object value) {
    Map<String, String> more = new TreeMap<>(labels);
    more.put(label, text(value));
    return new MetricFamilies<>(owners, more, families);
  }

  private static Family family(String name, String type) {
    return new Family("silkkv_" + name, type, Objects.requireNonNull(HELP.getProperty(name), name));
  }

  private static Properties help() {
    Properties texts = new Properties();
    try (InputStream in = MetricFamilies.class.getResourceAsStream("metrics.properties")) {
      texts.load(Objects.requireNonNull(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts;
  }

  private static String text(Object label) {
    return label instanceof Enum<?> constant
        ? constant.name().toLowerCase(Locale.ROOT)
        : label.toString().replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  /** A value that grows and shrinks. */
  public void gauge(String name, ToDoubleFunction<T> value) {
    add(family(name, "gauge"), "", "", value::applyAsDouble);
  }

  /** A gauge of 1 or 0. */
  public void flag(String name, Predicate<T> holds) {
    gauge(name, now -> holds.test(now) ? 1 : 0);
  }

  /** A value that only grows. */
  public void counter(String name, ToDoubleFunction<T> value) {
    add(family(name + "_total", "counter"), "", "", value::applyAsDouble);
  }

  void timer(String name, ToDoubleFunction<T> count, ToDoubleFunction<T> nanos) {
    Family family = family(name + "_seconds", "summary");
    add(family, "_count", "", now -> (long) count.applyAsDouble(now));
    add(family, "_sum", "", now -> nanos.applyAsDouble(now) / 1e9);
  }

  /** Times in buckets. A series is left out while its times are null. */
  public void histogram(String name, Function<T, @Nullable Counts> times) {
    Family family = family(name, "histogram");
    for (int bucket = 0; bucket < LatencyHistogram.BUCKETS; bucket++) {
      int at = bucket;
      String le = "le=\"" + LatencyHistogram.bound(at) + '"';
      add(family, "_bucket", le.replace("Infinity", "+Inf"), of(times, all -> all.upTo(at)));
    }
    add(family, "_count", "", of(times, Counts::count));
    add(family, "_sum", "", of(times, Counts::sumSeconds));
  }

  private Function<T, @Nullable Number> of(
      Function<T, @Nullable Counts> times, Function<Counts, Number> statistic) {
    return now -> Optional.ofNullable(times.apply(now)).map(statistic).orElse(null);
  }

  private void add(Family family, String suffix, String last, Function<T, @Nullable Number> value) {
    StringJoiner all = new StringJoiner(",", "{", "}").setEmptyValue("");
    labels.forEach((label, text) -> all.add(label + "=\"" + text + '"'));
    String line = family.name + suffix + (last.isEmpty() ? all : all.add(last)) + " ";
    int owner = Math.max(0, line.indexOf(OWNER));
    families
        .computeIfAbsent(family, first -> new ArrayList<>())
        .add(
            new Series<>(
                line.substring(0, owner), line.substring(owner).replace(OWNER, ""), value));
  }

  /**
   * Takes the snapshots now, unless none of these metrics is wanted.
   *
   * @param names of those that are wanted; all when there is none
   */
  Scrape scrape(Set<String> names) {
    Map<Family, List<Series<T>>> wanted = Maps.filterKeys(families, each -> each.isAmong(names));
    Map<?, T> now = wanted.isEmpty() ? Map.of() : owners.get();
    return out -> {
      if (!now.isEmpty()) {
        for (var family : wanted.entrySet()) {
          write(out, family.getKey(), family.getValue(), now);
        }
      }
    };
  }

  private void write(Writer out, Family family, List<Series<T>> series, Map<?, T> now)
      throws IOException {
    out.write("# HELP " + family.name + " " + family.help + "\n");
    out.write("# TYPE " + family.name + " " + family.type + "\n");
    for (var owner : now.entrySet()) {
      String name = text(owner.getKey());
      for (Series<T> line : series) {
        Number value = line.value.apply(owner.getValue());
        if (value != null) {
          out.write(line.head + name + line.tail + value + "\n");
        }
      }
    }
  }
}
