package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WriteSessionsTest {
  private static final ShardMap MAP =
      ShardMap.initial(
          new UUID(1, 1),
          List.of(new NodeInfo("n1", "127.0.0.1:7401", "", "")),
          List.of(ByteString.copyFromUtf8("m")));

  private final List<CloseSession> ended = new ArrayList<>();
  private final AtomicInteger made = new AtomicInteger();
  private final WriteSessions sessions =
      new WriteSessions(
          () -> ByteString.copyFromUtf8("client-id-" + (100_000 + made.incrementAndGet())),
          (close, shard) -> ended.add(close));

  @Test
  void numbersStartAtOneAndGrowByOne() {
    assertThat(sessions.open(MAP.byId(2)).attempt().getSequence()).isEqualTo(1);
    assertThat(sessions.open(MAP.byId(2)).attempt().getSequence()).isEqualTo(2);
    assertThat(sessions.open(MAP.byId(3)).attempt().getSequence()).isEqualTo(1);
    assertThat(made).hasValue(2);
  }

  @Test
  void acknowledgedBelowFollowsTheLowestUnfinishedNumber() {
    WriteSessions.Ticket first = sessions.open(MAP.byId(2));
    WriteSessions.Ticket second = sessions.open(MAP.byId(2));
    WriteSessions.Ticket third = sessions.open(MAP.byId(2));
    assertThat(acknowledged(third)).isEqualTo(1);
    sessions.known(second);
    sessions.finish(second);
    assertThat(acknowledged(third)).isEqualTo(1);
    sessions.finish(first);
    assertThat(acknowledged(third)).isEqualTo(3);
    assertThat(third.attempt().getSequence()).isEqualTo(3);
  }

  @Test
  void nothingIsAcknowledgedBeforeTheClusterGaveAnOutcome() {
    WriteSessions.Ticket lost = sessions.open(MAP.byId(2));
    sessions.finish(lost);
    WriteSessions.Ticket second = sessions.open(MAP.byId(2));
    assertThat(acknowledged(second)).isEqualTo(1);
    sessions.known(second);
    assertThat(acknowledged(second)).isEqualTo(2);
  }

  @Test
  void aFullWindowStartsAnotherSessionInsteadOfWaiting() {
    List<WriteSessions.Ticket> tickets = new ArrayList<>();
    for (int i = 0; i <= WriteSessions.WINDOW; i++) {
      tickets.add(sessions.open(MAP.byId(2)));
    }
    assertThat(made).hasValue(2);
    assertThat(tickets.get(WriteSessions.WINDOW).attempt().getSequence()).isEqualTo(1);
    tickets.forEach(sessions::known);
    assertThat(ended).isEmpty();
    tickets.forEach(sessions::finish);
    assertThat(ended).as("the full one").hasSize(1);
    assertThat(sessions.open(MAP.byId(2)).attempt().getAcknowledgedBelow()).isEqualTo(2);
  }

  @Test
  void anExpiredSessionIsLeftOnce() {
    WriteSessions.Ticket old = sessions.open(MAP.byId(2));
    WriteSessions.Ticket alsoOld = sessions.open(MAP.byId(2));
    sessions.expire(old);
    Session fresh = sessions.open(MAP.byId(2)).attempt();
    assertThat(fresh.getClientId()).isNotEqualTo(old.attempt().getClientId());
    sessions.expire(alsoOld);
    assertThat(sessions.open(MAP.byId(2)).attempt().getClientId()).isEqualTo(fresh.getClientId());
  }

  @Test
  void aLostAttemptThatCannotOpenTheSessionLeavesItSettled() {
    WriteSessions.Ticket first = sessions.open(MAP.byId(2));
    assertThat(acknowledged(first)).isEqualTo(1);
    sessions.known(first);
    sessions.finish(first);
    WriteSessions.Ticket lost = sessions.open(MAP.byId(2));
    assertThat(acknowledged(lost)).isEqualTo(2);
    sessions.close();
    assertThat(ended).isEmpty();
    sessions.finish(lost);
    assertThat(ended).extracting(CloseSession::getSettled).containsExactly(true);
  }

  @Test
  void anyOrderOfEndsKeepsTheInvariant() {
    long seed = Long.getLong("silkkv.seed", 1);
    Random random = new Random(seed);
    List<WriteSessions.Ticket> open = new ArrayList<>();
    TreeSet<Long> unfinished = new TreeSet<>();
    for (int step = 0; step < 20_000; step++) {
      if (open.size() < 200 && random.nextBoolean()) {
        WriteSessions.Ticket ticket = sessions.open(MAP.byId(2));
        open.add(ticket);
        unfinished.add(ticket.attempt().getSequence());
        sessions.known(ticket);
      } else if (!open.isEmpty()) {
        // Mostly the oldest, so that the window moves on.
        int index = random.nextInt(4) > 0 ? 0 : random.nextInt(open.size());
        WriteSessions.Ticket ticket = open.remove(index);
        unfinished.remove(ticket.attempt().getSequence());
        sessions.finish(ticket);
      }
      if (!open.isEmpty() && made.get() == 1) {
        assertThat(acknowledged(open.get(0))).as("seed %d", seed).isEqualTo(unfinished.first());
      }
    }
  }

  private static long acknowledged(WriteSessions.Ticket ticket) {
    return ticket.attempt().getAcknowledgedBelow();
  }
}
