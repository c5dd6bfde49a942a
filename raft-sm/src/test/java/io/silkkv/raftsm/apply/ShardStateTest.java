package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.EntryFormatException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ShardStateTest {
  private static final String NO_SESSIONS =
      HexFormat.of().formatHex(new SessionTable(SessionOptions.DEFAULT).encode());

  @Test
  void aSoloShardKeepsTheFormatsThatEveryLevelReads() {
    ShardState state = decode("");
    assertFormat(state, "");
    state.giveAwayFrom(Slice.utf8("m"));
    assertFormat(state, "02016d");
  }

  @Test
  void aSharedShardHasVersionFourWithOrWithoutAnEnd() {
    ShardState state = decode("");
    state.share();
    assertFormat(state, "0400");
    state.giveAwayFrom(Slice.utf8("m"));
    assertFormat(state, "04016d");
  }

  @Test
  void aMergedShardEndsWhereItsRightParentDid() {
    ShardState left = decode("04016d" + NO_SESSIONS);
    assertThat(ShardState.merged(left, decode("")).end()).isNull();
    assertThat(ShardState.merged(left, decode("02017a" + NO_SESSIONS)).end())
        .isEqualTo(Slice.utf8("z"));
  }

  @Test
  void aNewerOrCutStateIsRefused() {
    assertThatThrownBy(() -> decode("0b00")).hasMessageContaining("format version 11");
    assertThatThrownBy(() -> decode("04026d")).isInstanceOf(EntryFormatException.class);
  }

  private static void assertFormat(ShardState state, String head) {
    assertThat(HexFormat.of().formatHex(state.encode())).isEqualTo(head + NO_SESSIONS);
    ShardState decoded = decode(head + NO_SESSIONS);
    assertThat(decoded.end()).isEqualTo(state.end());
    assertThat(decoded.shared()).isEqualTo(state.shared());
  }

  private static ShardState decode(String hex) {
    return ShardState.decode(HexFormat.of().parseHex(hex), SessionOptions.DEFAULT);
  }
}
