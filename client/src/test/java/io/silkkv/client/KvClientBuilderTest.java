package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.HostPort;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvClientBuilderTest {
  @Test
  void aClientNeedsAnEndpoint() {
    assertThatThrownBy(() -> KvClient.builder().build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at least one endpoint");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", "host:", ":7400", "host:0", "host:99999", "host:x", "::1:80"})
  void aMalformedEndpointIsNamed(String endpoint) {
    assertThatThrownBy(() -> KvClient.builder().endpoint(endpoint))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + endpoint + "' is not host:port");
  }

  @Test
  void anUnderscoreIsRefusedOnlyWithTls() {
    KvClientBuilder builder = KvClient.builder().endpoint("shop_kv:7400");
    assertThat(builder.options().endpoints()).containsExactly(new HostPort("shop_kv", 7400));
    assertThatThrownBy(builder.tls()::build).hasMessageContainingAll("'shop_kv'", "alias");
  }

  @Test
  void endpointsMayStandInOneText() {
    assertThat(KvClient.builder().endpoint("a:1, [::1]:2").options().endpoints())
        .containsExactly(new HostPort("a", 1), new HostPort("::1", 2));
  }

  @Test
  void impossibleLimitsAreRefused() {
    KvClientBuilder builder = KvClient.builder();
    assertThatThrownBy(() -> builder.deadline(Duration.ZERO)).hasMessageContaining("deadline");
    assertThatThrownBy(() -> builder.deadline(Duration.ofDays(2)))
        .hasMessageContaining("at most one day");
    assertThatThrownBy(() -> builder.attemptTimeout(Duration.ofSeconds(-1)))
        .hasMessageContaining("attempt timeout");
    assertThatThrownBy(() -> builder.maxInFlightCalls(0)).hasMessageContaining("is 0");
    assertThatThrownBy(() -> builder.maxInFlightBytes(1024)).hasMessageContaining("is 1024");
    assertThatThrownBy(() -> builder.largeWindowBytes(0)).hasMessageContaining("is 0");
  }

  @Test
  void aBackgroundClientHasLongerTimeoutsUnlessToldOtherwise() {
    KvClientBuilder builder = KvClient.builder().endpoint("localhost:7400").background(true);
    assertThat(builder.options().deadlineNanos()).isEqualTo(Duration.ofSeconds(50).toNanos());
    assertThat(builder.options().attemptNanos()).isEqualTo(Duration.ofSeconds(20).toNanos());
    assertThat(builder.deadline(Duration.ofSeconds(3)).options().deadlineNanos())
        .isEqualTo(Duration.ofSeconds(3).toNanos());
  }
}
