package io.silkkv.node.platform.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.router.LoggedKeys;
import io.silkkv.v1.Event;
import io.silkkv.v1.EventDetail;
import io.silkkv.v1.GetEventsResponse;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rare things that happen to the node's replicas: each becomes one line of the log in the form
 * {@code event=leader_changed shard=2 leader=n1} under the logger {@code silkkv.events}, and the
 * newest can be asked for. Thread-safe.
 */
public final class EventLog {
  private static final Logger LOG = LoggerFactory.getLogger("silkkv.events");
  private static final int KEPT = 1_000;

  /** Longest detail that is kept; some quote the message of an error. */
  private static final int DETAIL_CHARS = 500;

  private final InstantSource clock;

  @GuardedBy("newest")
  private final Deque<Event> newest = new ArrayDeque<>();

  @GuardedBy("newest")
  private Consumer<Event> listener = event -> {};

  public EventLog(InstantSource clock) {
    this.clock = clock;
  }

  /** Takes note of an event. */
  public void add(ReplicaEvent event) {
    add(event.kind().name().toLowerCase(Locale.ROOT), event.shardId(), event.details());
  }

  /** Takes note of an event; its details keep their order. */
  public void add(String kind, long shardId, Map<String, String> details) {
    Event.Builder message =
        Event.newBuilder().setUnixMillis(clock.millis()).setKind(kind).setShardId(shardId);
    StringBuilder line = new StringBuilder("event=").append(kind);
    line.append(" shard=").append(shardId);
    details.forEach((name, value) -> {
      String shown = value.length() > DETAIL_CHARS ? value.substring(0, DETAIL_CHARS) : value;
      message.addDetails(EventDetail.newBuilder().setName(name).setValue(shown));
      line.append(' ').append(name).append('=').append(quoted(LoggedKeys.concealIn(shown)));
    });
    LOG.info("{}", line);
    synchronized (newest) {
      if (newest.size() == KEPT) {
        newest.removeFirst();
      }
      newest.addLast(message.build());
      listener.accept(newest.getLast());
    }
  }

  /** This gets the events so far, and all further ones, in order. It must not wait. */
  public void tell(Consumer<Event> events) {
    synchronized (newest) {
      newest.forEach(events);
      listener = events;
    }
  }

  /** As in logfmt: quotes only where a reader needs them. */
  private static String quoted(String value) {
    boolean plain = value.chars().allMatch(c -> c > ' ' && c != '"' && c != '=' && c < 0x7f);
    return plain && !value.isEmpty()
        ? value
        : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", " ") + '"';
  }

  /** The newest events, oldest first. */
  public GetEventsResponse recent() {
    synchronized (newest) {
      return GetEventsResponse.newBuilder().addAllEvents(newest).build();
    }
  }
}
