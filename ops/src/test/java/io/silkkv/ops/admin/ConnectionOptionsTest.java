package io.silkkv.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class ConnectionOptionsTest {
  @Command
  private static final class AnyCommand {
    @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  }

  static ConnectionOptions of(String... arguments) {
    return withVariable("", arguments);
  }

  private static ConnectionOptions withVariable(String endpoint, String... arguments) {
    return with(Map.of("SILKKV_ENDPOINT", endpoint), arguments);
  }

  private static ConnectionOptions with(Map<String, String> environment, String... arguments) {
    AnyCommand command = new AnyCommand();
    ConnectionOptions.supply(
        new CommandLine(command).parseArgs(arguments).commandSpec(), environment);
    return command.cluster;
  }

  @Test
  void byDefaultAnyNodeOfUpWillDoSoThatOneMayBeDown() {
    assertThat(of().endpoints())
        .containsExactly("127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420");
  }

  @Test
  void endPointsThatAreNamedTakeThePlaceOfTheDefault() {
    assertThat(of("--endpoint", "a:1,b:2", "--endpoint", "c:3").endpoints())
        .containsExactly("a:1", "b:2", "c:3");
  }

  @Test
  void theVariableNamesEndpointsUnlessTheOptionDoes() {
    assertThat(withVariable("a:1, b:2").endpoints()).containsExactly("a:1", "b:2");
    assertThat(withVariable("nonsense", "--endpoint", "c:3").endpoints()).containsExactly("c:3");
    assertThatThrownBy(withVariable("nonsense")::endpoints)
        .hasMessageContainingAll("SILKKV_ENDPOINT", "nonsense");
  }

  @Test
  void endpointsOnlyComesFromTheOptionOrElseTheVariable() {
    Map<String, String> on = Map.of("SILKKV_ENDPOINTS_ONLY", "true");
    assertThat(of().endpointsOnly()).isFalse();
    assertThat(of("--endpoints-only").endpointsOnly()).isTrue();
    assertThat(with(on).endpointsOnly()).isTrue();
    assertThat(with(on, "--endpoints-only=false").endpointsOnly()).isFalse();
    assertThatThrownBy(with(Map.of("SILKKV_ENDPOINTS_ONLY", "yes"))::endpointsOnly)
        .hasMessageContainingAll("SILKKV_ENDPOINTS_ONLY", "yes", "true or false");
  }
}
