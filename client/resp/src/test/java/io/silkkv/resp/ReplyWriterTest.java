package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyWriterTest {
  @Test
  void piecesOfAnySizeMakeUpTheReply() {
    Reply pairs =
        Reply.map(List.of(Reply.bulk(""), Reply.NIL, Reply.of(1), Reply.bulk("b".repeat(150))));
    Reply reply =
        Reply.array(
            Reply.array(Collections.nCopies(5, pairs)),
            Reply.verbatim("v".repeat(300)),
            Reply.array());
    for (boolean resp3 : List.of(false, true)) {
      ByteBuf whole = Unpooled.buffer();
      reply.write(whole, resp3);
      for (int size = 2 * Reply.ELEMENT_BYTES; size < 400; size++) {
        var writer = new ReplyWriter(reply, resp3);
        ByteBuf joined = Unpooled.buffer();
        boolean ended = false;
        while (!ended) {
          ByteBuf piece = Unpooled.buffer(size, size);
          ended = writer.writeTo(piece);
          joined.writeBytes(piece);
        }
        assertThat(joined).isEqualTo(whole);
      }
    }
  }
}
