package io.silkkv.node.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.silkkv.v1.HotKey;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HotKeysTest {
  private static final String LONG = "p".repeat(100);

  private final HotKeys keys = new HotKeys();
  private final Random random = new Random(1);

  private List<HotKey> busiest(int calls, double hotShare) {
    for (int call = 1; call <= calls; call++) {
      String key = random.nextDouble() < hotShare ? "hot\n" : LONG + random.nextInt(1_000_000);
      keys.called(call, ByteString.copyFromUtf8(key));
    }
    return keys.take(3).busiest();
  }

  @Test
  void aKeyWithAFifthOfTheCallsIsFoundAtAnyLoad() {
    for (int calls : new int[] {1_000, 500_000, 500_000}) {
      List<HotKey> found = busiest(calls, 0.2);

      assertThat(found).extracting(HotKey::getKey).containsExactly("hot\\x0a");
      assertThat(found.get(0).getCount()).isCloseTo(calls / 5L, withinPercentage(35));
    }
  }

  @Test
  void anEvenLoadHasNoHotKeyThoughAllKeysBeginAlike() {
    assertThat(busiest(100_000, 0)).isEmpty();
  }

  @Test
  void aContendedKeyHasItsConflictsAndItsChanges() {
    ByteString key = ByteString.copyFromUtf8(LONG);
    for (int round = 0; round < 20; round++) {
      keys.conflicted(key);
      keys.conflicted(key);
      keys.changed(key);
    }

    assertThat(keys.take(3).contended())
        .containsExactly(
            HotKey.newBuilder().setKey("p".repeat(64) + "...").setCount(40).setChanges(20).build());
    assertThat(keys.take(3).contended()).isEmpty();
  }
}
