package io.silkkv.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.silkkv.node.admission.ClientLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadBuffersTest {
  private boolean late;

  @ParameterizedTest
  @CsvSource({"0,256", "1,256", "32,256", "64,128", "128,64", "10000,64"})
  void onlyALateConnectionGetsItsShareOfLargerReads(int connections, int kib) {
    ExtendedHandle reads = new ReadBuffers(() -> late, () -> connections).newHandle();

    late = true;
    assertThat(reads.guess()).isEqualTo(kib << 10);
    late = false;
    assertThat(reads.guess()).isEqualTo(64 << 10);
  }

  @Test
  void aConnectionIsReadOnceInATurnEvenIfItHasMore() {
    var channel = new EmbeddedChannel();
    var all = new Connections(new ClientLimits(32, 1L << 30, 1L << 30));
    channel.pipeline().addLast(new Connection(all, channel));
    var reads = (ExtendedHandle) channel.unsafe().recvBufAllocHandle();

    reads.reset(channel.config());
    reads.attemptedBytesRead(reads.guess());
    reads.lastBytesRead(reads.guess());
    reads.incMessagesRead(1);

    assertThat(reads.lastBytesRead()).isEqualTo(64 << 10);
    assertThat(reads.continueReading()).isFalse();
  }
}
