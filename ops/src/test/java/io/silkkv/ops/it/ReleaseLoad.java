package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A {@link TransactionLoad} on the SDK of a {@link Release}, in a process of its own. */
final class ReleaseLoad implements AutoCloseable {
  private final Process process;
  private final BufferedReader answers;
  private final Path log;

  ReleaseLoad(Release release, List<String> endpoints, Path log)
      throws IOException, InterruptedException {
    this.log = log;
    this.process =
        release
            .application(TransactionLoad.class, String.join(",", endpoints))
            .redirectError(log.toFile())
            .start();
    this.answers = process.inputReader(UTF_8);
  }

  /** Waits until it has gone over all shards once more. No call may have failed so far. */
  void assertGoesOn() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
    assertNoFailures();
  }

  /** Ends it; what was acknowledged last under each key. */
  Map<String, String> stop() throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertNoFailures();
    Map<String, String> acknowledged =
        answers
            .lines()
            .map(line -> line.split("\t", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    assertThat(process.waitFor()).isZero();
    return acknowledged;
  }

  private void assertNoFailures() throws IOException {
    assertThat(answers.readLine())
        .as("failures of the old client, which logged: %s", Files.readString(log))
        .isEqualTo("[]");
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
