package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Values;
import io.grpc.Status;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import io.silkkv.v1.SplitShardRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  private static final AuditLog.Origin ORIGIN =
      new AuditLog.Origin("a\nb", "none", "", "call", RelayHeaders.NONE);
  private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

  @TempDir private Path dir;

  @Test
  void aFloodOfRefusalsIsBoundedAndDisplacesNoAdminCall() throws IOException {
    Path admin = dir.resolve("admin.log");
    try (AuditLog audit =
        new AuditLog(new LocalMount(), dir, 1000, CLOCK, Platform.system(System::nanoTime))) {
      audit.admin(ORIGIN, Values.of("first"), Status.OK);
      for (int i = 0; i < AuditLog.REFUSALS_PER_SECOND + 7; i++) {
        audit.refused(ORIGIN, KvErrors.refused(Reason.UNAUTHENTICATED, "no"));
      }
      audit.admin(ORIGIN, Values.of("last"), Status.OK);
      await().until(() -> Files.exists(admin) && Files.readString(admin).contains("last"));
      assertThat(audit.dropped()).isEqualTo(7);
    }
    assertThat(Files.readAllLines(admin)).hasSize(2);
    assertThat(dir.toFile().list())
        .containsExactlyInAnyOrder(
            "admin.log", "refused.log", "refused.log.1", "refused.log.2", "refused.log.3");
  }

  @Test
  void countsWhatTheDiskRefuses() throws IOException {
    try (AuditLog audit =
        new AuditLog(
            new LocalMount(),
            Files.createFile(dir.resolve("file")),
            1000,
            CLOCK,
            Platform.system(System::nanoTime))) {
      audit.admin(ORIGIN, Values.ofNull(), Status.OK);
      await().until(() -> audit.dropped() == 1);
    }
  }

  @Test
  void aSummaryHasPrefixesButNoHashes() {
    String merge =
        "merge {roles {value {grants {prefix: 'shown'}}} tokens {value {sha256: 'hidden'}}}";
    assertThat(AuditLog.summary(Protos.change(merge)).toString())
        .contains("shown")
        .doesNotContain("hidden");
  }

  @Test
  void keysInRequestsAndRefusalsAreConcealed() throws IOException {
    try (AuditLog audit =
        new AuditLog(new LocalMount(), dir, 1000, CLOCK, Platform.system(System::nanoTime))) {
      var split = SplitShardRequest.newBuilder().setAt(ByteString.copyFromUtf8("sess/hidden"));
      audit.admin(ORIGIN, AuditLog.summary(split.build()), Status.OK);
      audit.refused(ORIGIN, KvErrors.refused(Reason.PERMISSION_DENIED, "key \"sess/hidden\""));
      await().until(() -> Files.exists(dir.resolve("refused.log")));
    }
    for (String file : List.of("admin.log", "refused.log")) {
      assertThat(dir.resolve(file)).content().contains("sess/#").doesNotContain("hidden");
    }
  }
}
