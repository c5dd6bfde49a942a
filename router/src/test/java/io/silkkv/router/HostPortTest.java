package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.names.NodeResolver;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "localhost:7400, localhost",
    "shop_kv:7400, shop_kv",
    "shop_kv.1.3x7:7400, shop_kv.1.3x7",
    "kv.example.:7400, kv.example.",
    "10.0.0.1:7400, 10.0.0.1",
    "[::1]:7400, ::1",
    "[::ffff:10.0.0.1]:7400, ::ffff:10.0.0.1",
    "[fe80::1%eth0]:7400, fe80::1%eth0"
  })
  void anAddressReachesTheResolverUnchanged(String text, String host) {
    assertThat(HostPort.parse(text)).isEqualTo(new HostPort(host, 7400)).hasToString(text);
    assertThat(URI.create(NodeResolver.target(text)).getPath()).isEqualTo("/" + text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "kv",
        "kv:0",
        "kv:65536",
        "::1:80",
        "http://kv:1",
        "kv:1/",
        "a b:1",
        "me@kv:1",
        "kv:1:2",
        "[::1:1",
        "${HOST}:1"
      })
  void anythingElseIsRefusedByName(String text) {
    assertThatThrownBy(() -> HostPort.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'" + text + "' is not host:port");
  }

  @Test
  void aNodeMayListenWithoutBrackets() {
    assertThat(HostPort.parseWithOptionalBrackets(":::7400")).isEqualTo(new HostPort("::", 7400));
  }
}
