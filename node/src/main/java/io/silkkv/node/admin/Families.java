package io.silkkv.node.admin;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Metrics that each shard or group has, in Prometheus' text format. A thousand shards have over
 * 100,000 series, too many for a registry in a small heap. So these are declared once, and a scrape
 * streams them from one snapshot per owner. Thread-safe once all are declared.
 *
 * @param <T> the snapshot of one owner
 */
final class Families<T> {
  private record Family(String name, String type, String help) {
    boolean isAmong(Set<String> names) {
      return names.isEmpty()
          || names.contains(name)
          || names.contains(name.replaceFirst("_total$", ""));
    }
  }

  /** A line is {@code head}, the owner's id, {@code tail}, and the value. */
  private record Series<T>(String head, String tail, Function<T, String> value) {}

  private final String ownerLabel;
  private final Supplier<Map<Long, T>> owners;
  private final Map<Family, List<Series<T>>> families = new LinkedHashMap<>();

  /**
   * @param owners their snapshots by id, as of now
   */
  Families(String ownerLabel, Supplier<Map<Long, T>> owners) {
    this.ownerLabel = ownerLabel;
    this.owners = owners;
  }

  void gauge(String name, String help, ToDoubleFunction<T> value) {
    gauge(name, help, Map.of(), value);
  }

  void gauge(String name, String help, Map<String, String> labels, ToDoubleFunction<T> value) {
    add(new Family(name.replace('.', '_'), "gauge", help), "", labels, text(value));
  }

  void counter(String name, String help, ToDoubleFunction<T> value) {
    counter(name, help, Map.of(), value);
  }

  void counter(String name, String help, Map<String, String> labels, ToDoubleFunction<T> value) {
    add(new Family(name.replace('.', '_') + "_total", "counter", help), "", labels, text(value));
  }

  void timer(String name, String help, ToDoubleFunction<T> count, ToDoubleFunction<T> nanos) {
    Family family = new Family(name.replace('.', '_') + "_seconds", "summary", help);
    add(family, "_count", Map.of(), now -> Long.toString((long) count.applyAsDouble(now)));
    add(family, "_sum", Map.of(), text(now -> nanos.applyAsDouble(now) / 1e9));
  }

  private Function<T, String> text(ToDoubleFunction<T> value) {
    return now -> Double.toString(value.applyAsDouble(now));
  }

  /** Labels are sorted, like those of the registry. */
  private void add(
      Family family, String suffix, Map<String, String> labels, Function<T, String> value) {
    StringBuilder head = new StringBuilder(family.name() + suffix + "{");
    StringBuilder tail = new StringBuilder("\"");
    TreeMap<String, String> sorted = new TreeMap<>(labels);
    sorted.headMap(ownerLabel).forEach((key, text) -> head.append(key + "=\"" + text + "\","));
    sorted.tailMap(ownerLabel).forEach((key, text) -> tail.append("," + key + "=\"" + text + "\""));
    families
        .computeIfAbsent(family, first -> new ArrayList<>())
        .add(new Series<>(head + ownerLabel + "=\"", tail + "} ", value));
  }

  /**
   * Takes the snapshots now, unless none of these metrics is wanted.
   *
   * @param names of those that are wanted; all when there is none
   */
  Scrape scrape(Set<String> names) {
    boolean wanted = families.keySet().stream().anyMatch(family -> family.isAmong(names));
    Map<Long, T> now = wanted ? owners.get() : Map.of();
    return out -> {
      for (var family : families.entrySet()) {
        if (!now.isEmpty() && family.getKey().isAmong(names)) {
          write(out, family.getKey(), family.getValue(), now);
        }
      }
    };
  }

  private void write(Writer out, Family family, List<Series<T>> series, Map<Long, T> now)
      throws IOException {
    out.write("# HELP " + family.name() + " " + family.help() + "\n");
    out.write("# TYPE " + family.name() + " " + family.type() + "\n");
    for (var owner : now.entrySet()) {
      for (Series<T> line : series) {
        String value = line.value().apply(owner.getValue());
        out.write(line.head() + owner.getKey() + line.tail() + value + "\n");
      }
    }
  }
}
