package io.silkkv.raftsm.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Update;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentChangesTest {
  private final RecentChanges changes = new RecentChanges();
  private long sequence;

  private static List<Command> delete(String key) {
    return List.of(Command.of(new WriteBatch().delete(Slice.utf8(key))));
  }

  private void apply(List<Command> commands) {
    changes.begin(sequence, commands);
    changes.end(++sequence);
  }

  @Test
  void aMarkKnowsTheWritesSinceEvenOneThatIsBeingApplied() {
    apply(delete("before"));
    try (RecentChanges.Mark mark = changes.mark()) {
      apply(delete("a"));
      Update expiry = new Update.Expire(Slice.utf8("e"), 1, 1);
      apply(List.of(Command.updating(null, List.of(), List.of(expiry))));
      changes.begin(sequence, delete("b"));

      assertThat(mark.written(1, sequence + 1))
          .extracting(keys -> keys.first().toUtf8())
          .containsExactly("a", "b");
    }
  }

  @Test
  void dataThatCameWithoutACommandMakesAllUnknown() {
    try (RecentChanges.Mark mark = changes.mark()) {
      assertThat(mark.written(0, 0)).isEmpty();
      sequence++;
      assertThat(mark.written(0, sequence)).isNull();
      apply(delete("a"));
      assertThat(mark.written(0, sequence)).isNull();
    }
  }

  @Test
  void onlyTheMarksThatAreTooFarBehindLoseTrack() {
    try (RecentChanges.Mark old = changes.mark()) {
      for (int i = 0; i < 2000; i++) {
        apply(delete("k" + i));
      }
      try (RecentChanges.Mark young = changes.mark()) {
        apply(delete("last"));
        assertThat(old.written(0, sequence)).isNull();
        assertThat(young.written(sequence - 1, sequence)).hasSize(1);
      }
    }
  }
}
