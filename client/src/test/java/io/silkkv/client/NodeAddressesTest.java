package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.HostPort;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeAddressesTest {
  private static final NodeInfo OLD = new NodeInfo("n1", "old:1", "", "");
  private static final NodeInfo NEXT = new NodeInfo("n1", "next:1", "", "", "n1-next", false);

  private final NodeAddresses addresses =
      new NodeAddresses(List.of(HostPort.parse("a:1"), HostPort.parse("b:1")));

  @Test
  void aSuccessorDoesNotInheritAnEndpoint() {
    addresses.answered("a:1", OLD);
    assertThat(addresses.of(OLD)).isEqualTo("a:1");
    assertThat(addresses.of(NEXT)).isEqualTo("next:1");

    addresses.answered("b:1", NEXT);
    assertThat(addresses.of(NEXT)).isEqualTo("b:1");
    assertThat(addresses.unknown(ShardMap.initial(new UUID(7, 7), List.of(NEXT), List.of())))
        .containsExactly("a:1");
  }

  @Test
  void anEndpointWhereNoMemberAnswersIsGivenUp() {
    addresses.answered("a:1", OLD);
    addresses.answered("a:1", null);
    assertThat(addresses.of(OLD)).isEqualTo("old:1");
  }
}
