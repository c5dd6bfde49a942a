package io.silkkv.node.observe.diagnosis;

import com.google.common.base.Strings;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.Interval;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds up and describes {@link ClientLoad}s. */
public final class Clients {
  /** Of two loads, one with so many times the other's work keeps its address and prefix. */
  private static final int DOMINANT = 2;

  private Clients() {}

  /** Such as: scans of "orders/" by user shop from 10.0.3.7:51844. */
  public static String describe(ClientLoad load) {
    String client = load.getClient();
    return load.getKind()
        + "s"
        + (load.getPrefix().isEmpty() ? "" : " of \"" + load.getPrefix() + '"')
        + (load.getUser().isEmpty() ? "" : " by user " + load.getUser())
        + (client.isEmpty() ? "" : " from " + client);
  }

  /** Equal for the loads of one client and kind, at any time and node. */
  static String source(ClientLoad load) {
    return load.getKind()
        + (load.getUser().isEmpty() ? " from " + host(load) : " of " + load.getUser());
  }

  private static String host(ClientLoad load) {
    String client = load.getClient();
    int colon = client.lastIndexOf(':');
    return colon > client.lastIndexOf(']') ? client.substring(0, colon) : client;
  }

  /** Those with the most work in all these intervals, the very heaviest first. */
  static List<ClientLoad> heaviest(List<Interval> intervals) {
    Comparator<ClientLoad> byWork = Comparator.comparingLong(ClientLoad::getWork).reversed();
    Map<String, ClientLoad> sums = new TreeMap<>();
    intervals.stream()
        .flatMap(each -> each.getClientsList().stream())
        .sorted(byWork)
        .forEachOrdered(load -> sums.merge(source(load), load, Clients::plus));
    return sums.values().stream().sorted(byWork).limit(Intervals.CLIENTS).toList();
  }

  private static ClientLoad plus(ClientLoad heavier, ClientLoad lighter) {
    ClientLoad.Builder sum = heavier.toBuilder();
    if (heavier.getWork() < DOMINANT * lighter.getWork()) {
      // Two escapes may differ in their last digit only.
      sum.setPrefix(
          Strings.commonPrefix(heavier.getPrefix(), lighter.getPrefix())
              .replaceFirst("\\\\+(x.?)?$", ""));
      if (!heavier.getClient().equals(lighter.getClient())) {
        sum.setClient(host(heavier).equals(host(lighter)) ? host(heavier) : "");
      }
    }
    return sum.setCalls(heavier.getCalls() + lighter.getCalls())
        .setBytes(heavier.getBytes() + lighter.getBytes())
        .setWork(heavier.getWork() + lighter.getWork())
        .build();
  }
}
