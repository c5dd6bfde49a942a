package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.CommandResult.TooManyClients;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SessionCloseTest {
  private static final SessionOptions FOUR = new SessionOptions(Duration.ofHours(1), 4, 8, 32);
  private static final CommandResult APPLIED = new Applied(1);

  private final SessionTable table = new SessionTable(FOUR);
  private long now;

  @Test
  void anyNumberOfClosedClientsFitsAndNoneDisplacesATombstoneThatIsNeeded() {
    table.limit(2_000);
    write(table, -1);
    close(table, -1, false);
    for (int client = 0; client < 20_000; client++) {
      assertThat(write(table, client)).isEqualTo(APPLIED);
      close(table, client, true);
      assertThat(write(table, client)).isEqualTo(new SessionExpired());
      assertThat(table.bytes()).isLessThanOrEqualTo(1_000);
    }
    assertThat(table.size()).isZero();
    assertThat(table.resultCount()).isZero();
    assertThat(write(table, -1)).isEqualTo(new SessionExpired());
  }

  @Test
  void aCloseMayOvertakeTheFirstWrite() {
    close(table, 1, false);
    assertThat(write(table, 1)).isEqualTo(new SessionExpired());
  }

  @Test
  void tooManyUnsettledTombstonesTurnNewClientsAwayForFiveMinutes() {
    for (int client = 0; client < 40; client++) {
      assertThat(write(table, client)).isEqualTo(APPLIED);
      close(table, client, false);
    }
    pass(4);
    assertThat(write(table, 40)).isEqualTo(new TooManyClients());
    assertThat(write(table, 0)).isEqualTo(new SessionExpired());
    pass(1);
    assertThat(write(table, 40)).isEqualTo(APPLIED);
  }

  @Test
  void onlyATableWithTombstonesHasTheirFormat() {
    write(table, 1);
    assertThat(table.encode()).startsWith(1);
    close(table, 1, false);
    close(table, 2, true);
    pass(59);
    assertThat(table.encode()).startsWith(3);
    pass(1);
    assertThat(table.encode()).startsWith(1);
  }

  @Test
  void tombstonesSurviveASplit() {
    close(table, 1, false);
    ShardState state = ShardState.decode(table.encode(), FOUR);
    state.giveAwayFrom(Slice.utf8("m"));
    assertThat(write(ShardState.decode(state.encode(), FOUR).sessions(), 1))
        .isEqualTo(new SessionExpired());
  }

  @Test
  void aReplicaThatRestartsAtEveryStepStaysEqual() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    SessionTable restarted = new SessionTable(FOUR);
    for (int step = 0; step < 5_000; step++) {
      restarted = SessionTable.decode(restarted.encode(), FOUR);
      now += random.nextInt(20_000);
      int limit = 1_000 + random.nextInt(10_000);
      int client = step / 4 + random.nextInt(8);
      int action = random.nextInt(4);
      for (SessionTable replica : List.of(table, restarted)) {
        replica.advance(0, now);
        replica.limit(limit);
        if (action < 2) {
          close(replica, client, action == 0);
        } else {
          write(replica, client);
        }
      }
      assertThat(restarted.encode()).as("seed %d step %d", seed, step).isEqualTo(table.encode());
    }
  }

  private void pass(int minutes) {
    for (int i = 0; i < minutes; i++) {
      now += 60_000;
      table.advance(0, now);
    }
  }

  /** A client's first write, or a duplicate of it. */
  private static CommandResult write(SessionTable table, int client) {
    SessionStamp stamp = new SessionStamp(new UUID(0, client), 1, 1);
    CommandResult known = table.begin(stamp);
    if (known != null) {
      return known;
    }
    table.record(stamp, APPLIED);
    return APPLIED;
  }

  private static void close(SessionTable table, int client, boolean settled) {
    table.close(new SessionClose(new UUID(0, client), settled));
  }
}
