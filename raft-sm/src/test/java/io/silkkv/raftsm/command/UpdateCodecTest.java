package io.silkkv.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpdateCodecTest {
  @Test
  void goldenBytesOfAnExpiryWithAndWithoutWhatTheLeaderRead() {
    Slice key = Slice.utf8("k");
    List<Update> updates = List.of(new Update.Expire(key, 300, 5), new Update.Expire(key));
    Command command = Command.updating(null, List.of(), updates);
    String golden = "02" + "09016bac0205" + "07016b";

    assertThat(HexFormat.of().formatHex(EntryCodec.encode(command)))
        .endsWith(golden)
        .hasSize(2 * EntryCodec.encodedBytes(command));
    assertThat(
            UpdateCodec.decodeUpdates(
                new ByteReader("updates", HexFormat.of().parseHex(golden), golden.length() / 2)))
        .isEqualTo(updates);
  }
}
