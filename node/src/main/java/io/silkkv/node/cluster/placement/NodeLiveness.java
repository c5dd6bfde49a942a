package io.silkkv.node.cluster.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.v1.Sighting;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The liveness of the nodes: when a coordinator last heard each. The coordinator exchanges this
 * with all nodes, so its successor goes on where it stopped, and a node knows it without a quorum
 * too. Sightings are ordered by their rounds and travel as ages, so clocks may differ. Rounds are
 * rare in a calm cluster, so this node's own view of the cluster tells when a silence began, and
 * whether it is an event. Thread-safe.
 */
public final class NodeLiveness {
  private static final Comparator<Sighting> BY_ROUND =
      Comparator.comparingLong(Sighting::getTerm).thenComparingLong(Sighting::getRound);

  /** A sighting, whose age counts from a time of this node's clock. */
  private record Entry(Sighting sighting, long nanos) {
    boolean isDown() {
      return !sighting.getDownAt().isEmpty();
    }

    Entry downAt(String nodeId) {
      return new Entry(sighting.toBuilder().setDownAt(nodeId).build(), nanos);
    }

    Sighting at(long now) {
      return sighting.toBuilder()
          .setMillisAgo(TimeUnit.NANOSECONDS.toMillis(Math.max(0, now - nanos)))
          .build();
    }
  }

  private final Journal journal;
  private final Function<String, OptionalLong> heardAt;
  private final Predicate<String> isSilent;
  private final LongSupplier nanoTime;

  /** One for each node of the map. */
  @GuardedBy("this")
  private final Map<String, Entry> entries = new TreeMap<>();

  /** This node's last round as coordinator. */
  @GuardedBy("this")
  private Entry last = new Entry(Sighting.getDefaultInstance(), 0);

  /**
   * @param heardAt when this node has last heard another; must not wait
   * @param isSilent the verdict of this node's view of the cluster; must not wait
   */
  NodeLiveness(
      Journal journal,
      Function<String, OptionalLong> heardAt,
      Predicate<String> isSilent,
      LongSupplier nanoTime) {
    this.isSilent = isSilent;
    this.heardAt = heardAt;
    this.journal = journal;
    this.nanoTime = nanoTime;
  }

  /**
   * Takes a round of this node as coordinator.
   *
   * @return the last sightings of the members that have not answered, by node
   */
  synchronized Map<String, Sighting> take(
      String self, long term, Set<String> members, Set<String> answered) {
    long now = nanoTime.getAsLong();
    // Until it has exchanged sightings, a new coordinator may not know of its predecessor's events.
    boolean informed = term == last.sighting.getTerm();
    long round = last.sighting.getRound() + 1;
    last =
        new Entry(
            Sighting.newBuilder().setWitness(self).setTerm(term).setRound(round).build(), now);
    entries.keySet().retainAll(members);
    Map<String, Sighting> silent = new HashMap<>();
    for (String node : members.stream().sorted().toList()) {
      Sighting unheard = Sighting.newBuilder().setNodeId(node).setWitness(self).build();
      Entry known = lastHeard(entries.getOrDefault(node, new Entry(unheard, now)));
      if (answered.contains(node)) {
        entries.put(node, new Entry(last.sighting.toBuilder().setNodeId(node).build(), now));
        if (known.isDown()) {
          journal.noteUp(node);
        }
      } else {
        boolean down = informed && isSilent.test(node);
        if (down && !known.isDown()) {
          journal.noteDown(known.at(now));
        }
        entries.put(node, down || known.isDown() ? known.downAt(self) : known);
        silent.put(node, known.at(now));
      }
    }
    return silent;
  }

  private Entry lastHeard(Entry entry) {
    long nanos = heardAt.apply(entry.sighting.getNodeId()).orElse(entry.nanos);
    return !entry.isDown() && nanos - entry.nanos > 0 ? new Entry(entry.sighting, nanos) : entry;
  }

  /** Takes what a coordinator knows, and returns what that may lack. */
  public synchronized List<Sighting> exchange(List<Sighting> told) {
    Map<String, Sighting> byNode =
        told.stream().collect(Collectors.toMap(Sighting::getNodeId, each -> each, (a, b) -> a));
    entries.keySet().retainAll(byNode.keySet());
    List<Sighting> own =
        sightings().stream()
            .filter(each -> BY_ROUND.compare(each, byNode.get(each.getNodeId())) >= 0)
            .toList();
    learn(told);
    return own;
  }

  synchronized void learn(List<Sighting> told) {
    long now = nanoTime.getAsLong();
    for (Sighting each : told) {
      Entry given = new Entry(each, now - TimeUnit.MILLISECONDS.toNanos(each.getMillisAgo()));
      Entry known = entries.get(each.getNodeId());
      entries.put(each.getNodeId(), known == null ? given : better(known, given));
    }
  }

  @GuardedBy("this")
  private Entry better(Entry known, Entry given) {
    int order = BY_ROUND.compare(given.sighting, known.sighting);
    if (order < 0) {
      return known;
    }
    // Its way here has only made a sighting seem younger.
    Entry later = order > 0 || given.nanos - known.nanos < 0 ? given : known;
    if (given.isDown()) {
      return later.downAt(given.sighting.getDownAt());
    }
    boolean toldHere =
        known.isDown() && known.sighting.getDownAt().equals(last.sighting.getWitness());
    if (order == 0 || (toldHere && given.nanos - last.nanos < 0)) {
      return later.downAt(known.sighting.getDownAt());
    }
    if (toldHere) {
      // No later coordinator has learned of the event, so none would end it.
      journal.noteUp(given.sighting.getNodeId());
    }
    return later;
  }

  /** The last one of each node, as far as this node knows. */
  public synchronized List<Sighting> sightings() {
    long now = nanoTime.getAsLong();
    return entries.values().stream().map(entry -> lastHeard(entry).at(now)).toList();
  }
}
