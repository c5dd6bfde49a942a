package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SamplesTest {
  @TempDir private Path dir;

  @Test
  void everySampleOfTheUserPagesIsRunOrHasAReason() throws IOException {
    assertThat(Samples.MANUAL.problems(Checkout.file("."))).isEmpty();
  }

  @Test
  void aSampleThatNobodyRunsAndARowWithoutASampleAreFound() throws IOException {
    Files.writeString(dir.resolve("README.md"), "```\nsilkkv up\n```");
    Files.writeString(
        Files.createDirectory(dir.resolve("docs")).resolve("a.md"),
        """
        # Typed
        ```sh
        silkkv up
        ```
        # Read
        ```js
        read();
        ```
        # Repeated
        ```java
        call(1, 2);
        ```
        # Changed
        ```java
        call(1, 3);
        ```
        # Far
        ```sh
        ssh kv1
        ```
        """);
    Files.writeString(dir.resolve("OneIT.java"), "follow(\"a.md\", \"Read\"); call(1,\n 2);");
    Samples samples =
        new Samples(
            Map.of("a.md#Read", "OneIT", "a.md#Repeated", "OneIT", "a.md#Changed", "OneIT"),
            Map.of("a.md#Far", "needs two machines", "a.md#Gone", "needs two machines"));

    assertThat(samples.unlisted(dir))
        .extracting(Page.Block::section)
        .containsExactly("README.md#", "a.md#Typed");
    assertThat(samples.problems(dir))
        .containsExactly(
            "README.md#: no test runs a block of ''",
            "a.md#Changed: OneIT neither reads nor repeats it",
            "a.md#Gone: has no sample");
  }
}
