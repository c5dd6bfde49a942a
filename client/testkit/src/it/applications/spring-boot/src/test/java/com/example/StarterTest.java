package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.spring.KvClientCustomizer;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.spring.SilkKvHealthAutoConfiguration;
import io.silkkv.testkit.EmbeddedSilkKv;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class StarterTest {
  private static final String NOBODY = "127.0.0.1:1";

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SilkKvAutoConfiguration.class, SilkKvHealthAutoConfiguration.class))
          .withPropertyValues("silkkv.endpoints=" + NOBODY);

  @Test
  void itStartsWithoutAClusterAndClosesTheClient() {
    List<KvClient> clients = new ArrayList<>();
    application.run(context -> clients.add(context.getBean(KvClient.class)));

    assertThatThrownBy(() -> clients.get(0).get("key")).isInstanceOf(KvException.Closed.class);
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void itConnectsAtTheStartAndNamesUnknownProperties(CapturedOutput log) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(SilkKvAutoConfiguration.class))
        .withPropertyValues("silkkv.endpoint=" + NOBODY, "silkkv.tokn=secret")
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(log)
        .contains("no shard map from " + NOBODY, "silkkv.tls.ca", "unknown property silkkv.tokn")
        .doesNotContain("secret", "unknown property silkkv.endpoint");
  }

  @Test
  void anOwnClientReplacesTheStartersAndGetsTheHealthCheck() {
    application
        .withBean("own", KvClient.class, StarterTest::ownClient)
        .run(
            context -> {
              assertThat(context).getBeanNames(KvClient.class).containsExactly("own");
              assertThat(context).hasSingleBean(HealthIndicator.class);
            });
  }

  @Test
  void severalOwnClientsGetNoHealthCheck() {
    application
        .withBean("one", KvClient.class, StarterTest::ownClient)
        .withBean("other", KvClient.class, StarterTest::ownClient)
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }

  @Test
  void theHealthCheckCanBeTurnedOff() {
    application
        .withPropertyValues("management.health.silkkv.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }

  @Test
  void customizersAndTheDeadlineReachTheClient() {
    List<String> calls = new ArrayList<>();
    KvClientCustomizer listening =
        builder -> builder.listener(operation -> (retries, failure) -> calls.add(operation));
    application
        .withPropertyValues("silkkv.deadline=50ms")
        .withBean(KvClientCustomizer.class, () -> listening)
        .run(
            context ->
                assertThatThrownBy(() -> context.getBean(KvClient.class).get("key"))
                    .isInstanceOf(KvException.DeadlineExceeded.class));

    assertThat(calls).containsExactly("get");
  }

  @Test
  void theTraceIdOfTheLoggingContextReachesTheSlowLog() throws Exception {
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start(Map.of("requests.slow-millis", "1ms"));
        MDC.MDCCloseable trace = MDC.putCloseable("traceId", "4bf92f35")) {
      URL slowLog = URI.create("http://" + node.httpEndpoint() + "/slow").toURL();
      application
          .withPropertyValues("silkkv.endpoints=" + node.endpoint(), "silkkv.deadline=1m")
          .run(
              context ->
                  await()
                      .pollInSameThread()
                      .atMost(Duration.ofMinutes(1))
                      .untilAsserted(
                          () -> {
                            context.getBean(KvClient.class).put("a", "x".repeat(500_000));
                            assertThat(slowLog.openStream())
                                .asString(UTF_8)
                                .contains("trace=4bf92f35");
                          }));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "silkkv.endpoints=, silkkv.endpoints",
    "silkkv.endpoints=nowhere, nowhere",
    "silkkv.cluster-id=staging, silkkv.cluster-id",
    "silkkv.deadline=0s, deadline",
    "silkkv.tls.ca=absent.crt, absent.crt",
    "silkkv.tls.cert=client.crt, silkkv.tls.key",
    "silkkv.tls.key=client.key, silkkv.tls.cert",
    "SILKKV_CACERT=absent.crt, absent.crt",
    "SILKKV_CERT=client.crt, SILKKV_KEY",
    "SILKKV_KEY=client.key, SILKKV_CERT",
    "silkkv.token-file=absent.token, absent.token",
    "silkkv.token=secret silkkv.token-file=token, silkkv.token is set too",
    "silkkv.token=secret silkkv.tls.enabled=false, A token needs TLS"
  })
  void badPropertiesStopTheStart(String properties, String message) {
    application
        .withPropertyValues(properties.split(" "))
        .run(context -> assertThat(context).getFailure().hasMessageContaining(message));
  }

  @Test
  void callsReachOnlyTheStatedCluster() {
    String own = new UUID(1, 1).toString();
    String other = new UUID(2, 2).toString();
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start(Map.of("cluster.id", own))) {
      ApplicationContextRunner connected =
          application.withPropertyValues(
              "silkkv.endpoints=" + node.endpoint(), "silkkv.deadline=1m");
      for (String variable : List.of("SILKKV_CLUSTER_ID", "SILKKV_EXPECTED_CLUSTER_ID")) {
        var variables =
            new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, other));
        connected
            .withInitializer(
                context -> context.getEnvironment().getPropertySources().addLast(variables))
            .run(
                context ->
                    assertThatThrownBy(() -> context.getBean(KvClient.class).put("a", "b"))
                        .hasMessageContainingAll(own, other));
      }
      connected
          .withPropertyValues("silkkv.cluster-id=" + own)
          .run(context -> assertThat(context.getBean(KvClient.class).get("a")).isEmpty());
    }
  }

  @Test
  void itSpeaksMutualTls(@TempDir Path dir) throws Exception {
    for (String name : List.of("node", "client")) {
      issueCertificate(dir, name);
    }
    Map<String, String> secure =
        Map.of(
            "tls.cert", dir + "/node.crt",
            "tls.key", dir + "/node.key",
            "tls.ca", dir + "/node-ca.crt",
            "tls.client-ca", dir + "/client-ca.crt");
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start(secure)) {
      application
          .withPropertyValues(
              "silkkv.endpoints=" + node.endpoint(),
              "silkkv.deadline=1m",
              "silkkv.token=",
              "SILKKV_CACERT=overridden",
              "SILKKV_CERT=overridden",
              "silkkv.tls.ca=" + dir + "/node-ca.crt",
              "silkkv.tls.cert=" + dir + "/client.crt",
              "silkkv.tls.key=" + dir + "/client.key")
          .run(context -> assertThat(context.getBean(KvClient.class).put("a", "b")).isPositive());
      application
          .withPropertyValues(
              "silkkv.endpoints=" + node.endpoint(),
              "silkkv.deadline=1m",
              "SILKKV_CACERT=" + dir + "/node-ca.crt",
              "SILKKV_CERT=" + dir + "/client.crt",
              "SILKKV_KEY=" + dir + "/client.key")
          .run(context -> assertThat(context.getBean(KvClient.class).get("a")).isPresent());
    }
  }

  @ParameterizedTest
  @CsvSource({"silkkv.tls.enabled=false", "silkkv.token=secret"})
  void aPropertyDisplacesTheCertificateOfTheVariables(String property) {
    application
        .withPropertyValues(property, "SILKKV_CERT=absent.crt", "SILKKV_KEY=absent.key")
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void itReadsCertificatesFromTheApplicationsJar(@TempDir Path dir, @TempDir Path lib)
      throws Exception {
    issueCertificate(dir, "client");
    Path jar = lib.resolve("application.jar");
    ToolProvider.findFirst("jar")
        .orElseThrow()
        .run(System.out, System.err, "cf", jar.toString(), "-C", dir.toString(), ".");
    URL[] path = {jar.toUri().toURL()};
    try (URLClassLoader packaged = new URLClassLoader(path, getClass().getClassLoader())) {
      application
          .withClassLoader(packaged)
          .withPropertyValues(
              "silkkv.tls.ca=classpath:client-ca.crt",
              "silkkv.tls.cert=classpath:client.crt",
              "silkkv.tls.key=classpath:client.key")
          .run(context -> assertThat(context).hasSingleBean(KvClient.class));
    }
  }

  private static KvClient ownClient() {
    return KvClient.builder().endpoint(NOBODY).build();
  }

  private static void issueCertificate(Path dir, String name) throws Exception {
    String script =
        """
        new='openssl req -x509 -nodes -days 1 -newkey ec -pkeyopt ec_paramgen_curve:P-256'
        $new -subj /CN=$0-ca -keyout $0-ca.key -out $0-ca.crt &&
        $new -subj /CN=root -keyout $0.key -out $0.crt -CA $0-ca.crt -CAkey $0-ca.key \\
          -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
        """;
    Process openssl = new ProcessBuilder("sh", "-c", script, name).directory(dir.toFile()).start();
    assertThat(openssl.waitFor()).isZero();
  }
}
