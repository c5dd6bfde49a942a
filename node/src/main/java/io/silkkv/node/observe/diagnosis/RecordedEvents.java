package io.silkkv.node.observe.diagnosis;

import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.v1.Event;
import io.silkkv.v1.EventDetail;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Prepares the events of one node for its recording, in their order. Not thread-safe. */
public final class RecordedEvents {
  /** No node of this name has run before. Its detail {@link #AS} says how it came in. */
  public static final String FIRST_START = "first_start";

  public static final String AS = "as";
  public static final String FOUNDER = "founder";

  static final String LEADER_CHANGED = "leader_changed";

  /** The detail of {@link #LEADER_CHANGED} that names the leader before, if the node knew one. */
  static final String PREVIOUS = "previous";

  private static final int MAX_GROUPS = 10_000;
  private static final Pattern PEER_SUFFIX = Pattern.compile("-\\p{XDigit}{8}$");

  /** By group, the least recently changed first. */
  private final Map<Long, String> leaders = new LinkedHashMap<>();

  /** The event without keys, and with what only earlier events tell. */
  public Event prepare(Event event) {
    Event.Builder prepared = event.toBuilder();
    if (event.getKind().equals("placement")) {
      prepared
          .getDetailsBuilderList()
          .forEach(each -> each.setValue(KeyMask.mask(each.getValue())));
    } else if (event.getKind().equals(LEADER_CHANGED)) {
      String previous = leaders.remove(event.getShardId());
      leaders.put(event.getShardId(), detail(event, "leader"));
      if (leaders.size() > MAX_GROUPS) {
        leaders.remove(leaders.keySet().iterator().next());
      }
      if (previous != null) {
        prepared.addDetails(EventDetail.newBuilder().setName(PREVIOUS).setValue(previous));
      }
    }
    return prepared.build();
  }

  /**
   * A change of leader names Raft peers. That of a node which has joined is the node's name and a
   * random suffix; it becomes the name if that is one of these.
   */
  static Event withNodeIds(Event event, Set<String> nodes) {
    if (!event.getKind().equals(LEADER_CHANGED)) {
      return event;
    }
    Event.Builder named = event.toBuilder();
    for (EventDetail.Builder peer : named.getDetailsBuilderList()) {
      String node = PEER_SUFFIX.matcher(peer.getValue()).replaceFirst("");
      if (!nodes.contains(peer.getValue()) && nodes.contains(node)) {
        peer.setValue(node);
      }
    }
    return named.build();
  }

  /** Empty if the event has none of that name. */
  static String detail(Event event, String name) {
    return event.getDetailsList().stream()
        .filter(detail -> detail.getName().equals(name))
        .map(EventDetail::getValue)
        .findFirst()
        .orElse("");
  }
}
