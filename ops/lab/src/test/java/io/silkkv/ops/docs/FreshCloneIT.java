package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.docs.Page.Block;
import io.silkkv.ops.docs.Page.Example;
import io.silkkv.ops.it.Checkout;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Of the last commit. Without a network, Maven needs what this build has downloaded. */
@Tag("soak")
@Needs({Tool.ROOT, Tool.GIT_HISTORY, Tool.CURL})
@Timeout(1200)
class FreshCloneIT {
  @Test
  void gettingStartedWorksAsWritten(@TempDir Path home) throws Exception {
    try (ManualReader reader = new ManualReader(home)) {
      reader.given("git clone -q '" + Checkout.file(".") + "' silkkv && cd silkkv");
      Page page = Page.read(home.resolve("silkkv/docs/start/getting-started.md"));
      assertThat(page.blocks()).extracting(Block::heading).contains("The release archive");
      for (Example example : page.examples()) {
        reader.follow(example, example.line());
      }
      reader.given("~/silkkv-*/bin/silkkv kv get city/oslo");
      reader.stopServers();
    }
  }
}
