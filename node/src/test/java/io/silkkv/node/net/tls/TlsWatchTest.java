package io.silkkv.node.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsWatchTest {
  private final MeterRegistry meters = new SimpleMeterRegistry();
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  @Test
  void brokenFilesRaiseTheAlarmUntilGoodOnesCome() throws IOException {
    Issued own = nodes.issue("n1");
    NodeTls tls = nodes.nodeTls(TlsMode.REQUIRE, own, clients, ClientAuth.REQUIRED);
    try (ControlLoop loop = new ControlLoop(Platform.system(System::nanoTime))) {
      TlsWatch.start(tls, 10, loop).bindTo(meters);
      nodes.issueExpired("n1").replace(own);
      awaitFailing(1);
      assertThat(meters.get("silkkv.tls.expiry.timestamp.seconds").gauges())
          .hasSize(3)
          .allMatch(gauge -> (long) gauge.value() == TestAuthority.END.getEpochSecond());
      nodes.issue("n1").replace(own);
      awaitFailing(0);
      assertThat(meters.get("silkkv.tls.reloads").functionCounter().count()).isPositive();
    }
  }

  @Test
  void theFilesAreCheckedOnceInTheReloadPeriod() throws IOException {
    assertThat(secondsUntilANewCertificateIsUsed()).isLessThan(3);
    assertThat(secondsUntilANewCertificateIsUsed("tls.reload-millis=30s")).isBetween(25L, 31L);
  }

  private long secondsUntilANewCertificateIsUsed(String... settings) throws IOException {
    Issued own = nodes.issue("n1");
    NodeTls tls = nodes.nodeTls(TlsMode.REQUIRE, own, clients, ClientAuth.REQUIRED);
    World world = new World(1, line -> {});
    MeterRegistry shown = new SimpleMeterRegistry();
    int period = Configs.with(settings).get(Setting.TLS_RELOAD_MILLIS);
    TlsWatch watch = TlsWatch.start(tls, period, new ControlLoop(new Host(world, "n1", 1)));
    watch.bindTo(shown);
    world.run(Duration.ofSeconds(1));
    nodes.issue("n1").replace(own);
    long began = world.now();
    FunctionCounter reloads = shown.get("silkkv.tls.reloads").functionCounter();
    assertThat(world.runUntil(() -> reloads.count() > 0, Duration.ofMinutes(2))).isTrue();
    return world.since(began).toSeconds();
  }

  private void awaitFailing(int value) {
    await().until(() -> meters.get("silkkv.tls.reload.failing").gauge().value() == value);
  }
}
