package io.silkkv.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.MemFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CutsTest {
  private static final UUID ID = new UUID(1, 1);

  private long nanos;
  private long room = 1;
  private final Cuts cuts =
      new Cuts(
          id -> new Cut(shard -> null, new MemFileSystem(), shard -> Path.of("/")),
          () -> room,
          () -> nanos);

  @Test
  void aCutLivesWhileItIsUsed() {
    Cut cut = cuts.join(ID);
    for (int i = 0; i < 3; i++) {
      nanos += Cuts.LEASE.toNanos() - 1;
      cuts.tick();
      assertThat(cuts.use(ID)).isSameAs(cut);
    }
    nanos += Cuts.LEASE.toNanos();
    cuts.tick();
    assertThatThrownBy(() -> cuts.use(ID)).isInstanceOf(CutLostException.class);
    assertThatThrownBy(() -> cut.hold(List.of(), Duration.ZERO)).hasMessageContaining("ended");
  }

  @Test
  void aDiskThatFillsUpEndsItsCutsButAFullOneCanBeBackedUp() {
    cuts.join(ID);
    cuts.tick();
    room = 0;
    cuts.tick();
    assertThatThrownBy(() -> cuts.use(ID)).hasMessageContaining("full disk");

    Cut next = cuts.join(ID);
    cuts.tick();
    assertThat(cuts.use(ID)).isSameAs(next);
  }

  @Test
  void cutsAreLimited() {
    for (int i = 0; i < Cuts.MAX_CUTS; i++) {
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
