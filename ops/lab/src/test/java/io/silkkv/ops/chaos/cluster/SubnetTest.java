package io.silkkv.ops.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubnetTest {
  private final Set<String> taken = new HashSet<>();

  @Test
  void aRunTakesOtherAddressesThanThoseThatAKilledRunLeft() throws Exception {
    assertThat(Subnet.firstFree(this::create).address(11)).isEqualTo("172.29.238.11");
    assertThat(Subnet.firstFree(this::create).address(11)).isEqualTo("172.29.239.11");
  }

  @Test
  void withNoAddressesLeftItSaysWhatToRemove() throws Exception {
    for (int run = 0; run < 16; run++) {
      Subnet unused = Subnet.firstFree(this::create);
    }
    assertThatThrownBy(() -> Subnet.firstFree(this::create)).hasMessageContaining("silkkv-chaos-*");
  }

  @Test
  void anotherRefusalIsPassedOn() {
    OpsException refusal = new OpsException(ExitCode.FAULT, "permission denied");
    assertThatThrownBy(
            () ->
                Subnet.firstFree(
                    range -> {
                      throw refusal;
                    }))
        .isSameAs(refusal);
  }

  private String create(String range) {
    if (!taken.add(range)) {
      throw new OpsException(ExitCode.FAULT, "Pool overlaps with other one on this address space");
    }
    return range;
  }
}
