package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What each of the applications does. */
class SilkKvTest {
  @RegisterExtension
  static final SilkKvExtension silkkv =
      new SilkKvExtension().withSetting("limits.value-bytes", "64");

  private final KvClient client = silkkv.client().withDeadline(Duration.ofMinutes(1));

  @Test
  void putsGetsAndScans() {
    client.put("user/1/name", "Ada");

    assertEquals("Ada", client.async().get("user/1/name").join().orElseThrow().valueText());
    try (KvScan scan = client.scan(ScanOptions.prefix("user/1/"))) {
      assertEquals("user/1/name", scan.next().keyText());
    }
  }

  @Test
  void understandsTheNodesErrors() {
    KvException refusal =
        assertThrows(KvException.class, () -> client.put("user/2/name", "x".repeat(65)));
    assertEquals(ErrorReason.VALUE_TOO_LARGE, refusal.reason());
  }
}
