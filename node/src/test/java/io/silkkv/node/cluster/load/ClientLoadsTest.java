package io.silkkv.node.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ClientLoad;
import org.junit.jupiter.api.Test;

class ClientLoadsTest {
  private final ClientLoads loads = new ClientLoads();
  private long lot;
  private int drawn;

  private void call(String user, String address, String key, long bytes) {
    long work = ClientLoads.work(bytes, 1);
    lot += 1_000;
    if (loads.draws(lot, work)) {
      drawn++;
      loads.add(
          new ClientLoads.Call(user, address, "write", ByteString.copyFromUtf8(key), bytes, work));
    }
  }

  @Test
  void aFewLargeValuesAreSeenAmongSmallOnesOfTheSameHost() {
    for (int i = 0; i < 2_000; i++) {
      call("", "10.0.0.1:1", "user/" + i, 100);
      if (i % 50 == 0) {
        call("", "10.0.0.1:2", "media/video/" + i + "/raw", 1_500_000);
      }
    }

    ClientLoad heaviest = loads.take(3).clients().get(0);

    assertThat(heaviest.getClient()).isEqualTo("10.0.0.1:2");
    assertThat(heaviest.getPrefix()).isEqualTo("media/video/");
    assertThat(heaviest.getBytes()).isBetween(59_000_000L, 61_000_000L);
    assertThat(loads.take(3).clients()).isEmpty();
  }

  @Test
  void aMillionCallsFromManyHostsCostFewSamplesAndAddUpForTheirUser() {
    for (int i = 0; i < 1_000_000; i++) {
      call("shop", "10.0.0." + i % 200 + ":1", i + "/cart", 100);
    }

    ClientLoad heaviest = loads.take(3).clients().get(0);

    assertThat(drawn).isLessThan(1_000);
    assertThat(heaviest.getCalls()).isBetween(750_000L, 1_250_000L);
    assertThat(heaviest)
        .extracting(ClientLoad::getUser, ClientLoad::getClient, ClientLoad::getPrefix)
        .containsExactly("shop", "", "");
  }
}
