package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The container image of the distribution that this build made. */
final class Image {
  private Image() {}

  /** Returns its name. Building it is quick when nothing has changed. */
  static String build() throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder(Checkout.file("ops/docker/build").toString(), "--local-base")
            .redirectErrorStream(true)
            .start();
    String output =
        new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
    assertThat(build.waitFor()).as(output).isZero();
    String last = output.substring(output.lastIndexOf('\n') + 1);
    assertThat(last).startsWith("built silkkv:");
    return last.substring("built ".length());
  }
}
