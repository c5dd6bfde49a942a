package io.silkkv.ops.docs;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.docs.Page.Block;
import io.silkkv.ops.docs.Page.Example;
import io.silkkv.ops.it.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of the user pages as they stand, against the cluster that the first of them
 * starts. A new example is run without a change here, unless {@link Samples} lists it.
 */
@Tag("system")
@Needs({Tool.ROOT, Tool.CURL, Tool.OPENSSL, Tool.REDIS})
@Timeout(1800)
class ManualIT {
  /**
   * Pages, or sections as {@code page#heading}, in the order in which they are typed. The longest
   * entry that matches counts, and all other pages come at the star.
   */
  private static final List<String> ORDER =
      List.of(
          "getting-started.md",
          "README.md",
          "placement.md",
          "configure.md#Stored settings",
          "*",
          "nodes.md",
          "placement.md#Placing by hand",
          "local-cluster.md",
          "tls.md",
          "access.md",
          "redis.md#TLS",
          "monitoring.md#Sign in",
          "disks.md#Inspect files",
          "disks.md");

  @Test
  void theCommandsOfTheUserPagesWorkAsWritten(@TempDir Path home) throws Exception {
    try (ManualReader reader = new ManualReader(home)) {
      reader.given("export SILKKV_REBUILD=no");
      String page = "";
      for (Example example : examples()) {
        if (!example.block().page().equals(page)) {
          page = example.block().page();
          reader.given(
              "mkdir -p ~/"
                  + page
                  + " ~/mnt; cd ~/"
                  + page
                  + "; ln -sfn '"
                  + Checkout.file("ops")
                  + "' ops");
        }
        reader.follow(example, example.line().replace(" /mnt/", " " + home + "/mnt/"));
      }
      reader.assertAllRowsWereUsed();
    }
  }

  private static List<Example> examples() throws IOException {
    return Samples.MANUAL.unlisted(Checkout.file(".")).stream()
        .filter(Block::isShell)
        .flatMap(block -> block.examples().stream())
        .filter(example -> !example.line().isBlank())
        .sorted(Comparator.comparingInt(ManualIT::rank))
        .toList();
  }

  private static int rank(Example example) {
    return ORDER.indexOf(
        ORDER.stream()
            .filter(example.section()::startsWith)
            .max(Comparator.comparingInt(String::length))
            .orElse("*"));
  }
}
