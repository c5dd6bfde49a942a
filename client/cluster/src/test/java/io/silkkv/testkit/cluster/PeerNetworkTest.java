package io.silkkv.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.exception.DockerException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.Network;

class PeerNetworkTest {
  private final Set<String> taken = new HashSet<>();
  private String whenTaken = "taken";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Pool overlaps with other one on this address space",
        "subnet is already used on the host or by another config"
      })
  void eachClusterGetsAddressesOfItsOwn(String enginesWords) {
    whenTaken = enginesWords;
    assertThat(PeerNetwork.inFirstFreeSubnet(this::create).ip(0)).isEqualTo("172.29.238.11");
    assertThat(PeerNetwork.inFirstFreeSubnet(this::create).ip(2)).isEqualTo("172.29.239.13");
  }

  @Test
  void withNoAddressesLeftItSaysWhatToRemove() {
    for (int cluster = 0; cluster < 16; cluster++) {
      var _ = PeerNetwork.inFirstFreeSubnet(this::create);
    }
    assertThatThrownBy(() -> PeerNetwork.inFirstFreeSubnet(this::create))
        .hasMessageContaining("silkkv-peers-*");
  }

  @Test
  void theLastRefusalIsReported() {
    DockerException refusal = new DockerException("permission denied", 403);
    assertThatThrownBy(() ->
            PeerNetwork.inFirstFreeSubnet(range -> {
              throw refusal;
            }))
        .hasMessageContaining("permission denied")
        .cause()
        .isSameAs(refusal);
  }

  private Network create(String range) {
    if (!taken.add(range)) {
      throw new DockerException(whenTaken, 403);
    }
    return Network.newNetwork();
  }
}
