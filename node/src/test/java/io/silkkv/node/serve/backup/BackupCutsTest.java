package io.silkkv.node.serve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.MemFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BackupCutsTest {
  private static final UUID ID = new UUID(1, 1);

  private long nanos;
  private long usableBytes = 1;
  private final BackupCuts cuts =
      new BackupCuts(
          id -> new BackupCut(shard -> null, new MemFileSystem(), shard -> Path.of("/")),
          () -> usableBytes,
          () -> nanos);

  @Test
  void aCutLivesWhileItIsUsed() {
    BackupCut cut = cuts.join(ID);
    for (int i = 0; i < 3; i++) {
      nanos += BackupCuts.LEASE.toNanos() - 1;
      cuts.tick();
      assertThat(cuts.use(ID)).isSameAs(cut);
    }
    nanos += BackupCuts.LEASE.toNanos();
    cuts.tick();
    assertThatThrownBy(() -> cuts.use(ID)).isInstanceOf(CutLostException.class);
    assertThatThrownBy(() -> cut.hold(List.of(), Duration.ZERO)).hasMessageContaining("ended");
  }

  @Test
  void aDiskThatFillsUpEndsItsCutsButAFullOneCanBeBackedUp() {
    cuts.join(ID);
    cuts.tick();
    usableBytes = 0;
    cuts.tick();
    assertThatThrownBy(() -> cuts.use(ID)).hasMessageContaining("full disk");

    BackupCut next = cuts.join(ID);
    cuts.tick();
    assertThat(cuts.use(ID)).isSameAs(next);
  }

  @Test
  void cutsAreLimited() {
    for (int i = 0; i < BackupCuts.MAX_CUTS; i++) {
      cuts.join(new UUID(0, i));
    }
    assertThatThrownBy(() -> cuts.join(ID)).hasMessageContaining("16 backups");
    cuts.drop(new UUID(0, 0));
    assertThat(cuts.join(ID)).isNotNull();
  }

  @Test
  void aNodeThatHasForgottenItsHoldsConfirmsNothing() {
    assertThatThrownBy(() -> cuts.join(ID).release().join()).isInstanceOf(CutLostException.class);
  }
}
