package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the static classes below as an application's build would, and looks at what they met. */
@Tag("system")
class SilkKvExtensionIT {
  private static final Duration PATIENT = Duration.ofMinutes(1);
  private static final List<EmbeddedSilkKv> seen = new CopyOnWriteArrayList<>();

  @BeforeEach
  void forget() {
    seen.clear();
  }

  @Test
  void theTestsOfAClassShareANodeThatEndsWithIt() {
    assertThat(run(Shared.class).getFailures()).isEmpty();

    assertThat(seen).hasSize(3).containsOnly(seen.get(0));
    assertThat(seen.get(0).dataDirectory()).doesNotExist();
  }

  @Test
  void anInstanceFieldGivesEachTestItsOwnNode() {
    assertThat(run(Apart.class).getFailures()).isEmpty();

    assertThat(seen).hasSize(2).doesNotHaveDuplicates();
    assertThat(seen).allSatisfy(node -> assertThat(node.dataDirectory()).doesNotExist());
  }

  @Test
  void aFaultStopsTheNodeAndFailsTheTestButTheJvmLives() {
    assertThat(run(LosesItsDisk.class).getFailures())
        .singleElement()
        .satisfies(failure ->
            assertThat(failure.getException())
                .hasMessageStartingWith("the embedded SilkKV node has stopped itself"));
  }

  @Test
  void anExtensionThatIsNotRegisteredSaysSo() {
    assertThatThrownBy(new SilkKvExtension()::client).hasMessageContaining("@RegisterExtension");
  }

  @Test
  void theManualsSamplePasses() {
    TestExecutionSummary summary = run(AsInTheManual.class);

    assertThat(summary.getFailures()).isEmpty();
    assertThat(summary.getTestsSucceededCount()).isOne();
  }

  private static TestExecutionSummary run(Class<?> tests) {
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build(),
            summary);
    return summary.getSummary();
  }

  static class AsInTheManual {
    @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

    @Test
    void storesAName(KvClient client) {
      client.put("user/1/name", "Ada");
      assertEquals("Ada", client.get("user/1/name").orElseThrow().valueText());
    }
  }

  @ExtendWith(SilkKvExtension.class)
  static class Shared {
    @RepeatedTest(2)
    void outer(EmbeddedSilkKv node, KvClient client) {
      assertThat(client).isSameAs(node.client());
      seen.add(node);
    }

    @Nested
    class Inner {
      @Test
      void inner(EmbeddedSilkKv node) {
        seen.add(node);
      }
    }
  }

  static class Apart {
    @RegisterExtension
    final SilkKvExtension silkkv = new SilkKvExtension().withSetting("limits.value-bytes", "3");

    @RepeatedTest(2)
    void startsEmpty() {
      KvClient client = silkkv.client().withDeadline(PATIENT);
      assertThat(client.get("a")).isEmpty();
      client.put("a", "123");
      assertThatThrownBy(() -> client.put("a", "1234"))
          .isInstanceOf(KvException.InvalidRequest.class);
      seen.add(silkkv.node());
    }
  }

  static class LosesItsDisk {
    @RegisterExtension
    final SilkKvExtension silkkv =
        new SilkKvExtension().withSetting("engine.memtable-bytes", "1KiB");

    @Test
    void passesByItself(EmbeddedSilkKv node) throws IOException {
      Path data = node.dataDirectory();
      Files.move(data, data.resolveSibling("gone"));

      // Each write is due for a flush, and the first flush fails.
      KvClient client = node.client().withDeadline(Duration.ofSeconds(1));
      await()
          // Threads of a failing node may end with exceptions.
          .dontCatchUncaughtExceptions()
          .atMost(PATIENT)
          .untilAsserted(() -> {
            assertThatThrownBy(() -> client.put("a", "1".repeat(4096)))
                .isInstanceOf(KvException.class);
            assertThat(node.fault()).isPresent();
          });
    }
  }
}
