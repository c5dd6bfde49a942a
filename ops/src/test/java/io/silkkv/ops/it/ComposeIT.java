package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of compose, as the manual tells it. It publishes the ports of compose.yaml. */
@Tag("system")
@Needs({Tool.CONTAINERS, Tool.COMPOSE})
class ComposeIT {
  /** Apart from a cluster that the user may have. */
  private static final String PROJECT = "silkkv-readme-it";

  private static final long LIMIT_MINUTES = 5;

  /** What compose writes to move about in a terminal. */
  private static final String CONTROL = "\u001B\\[[0-9;?]*[A-Za-z]";

  /** Debian's package has no sub-command of docker, but a program of its own. */
  private static final String COMPOSE =
      """
      docker() {
        if [[ "$1" == compose ]] && ! command docker compose version >/dev/null 2>&1; then
          shift
          command docker-compose "$@"
        else
          command docker "$@"
        fi
      }
      """;

  @TempDir private Path dir;

  @BeforeEach
  void buildImage() throws Exception {
    String unused = Image.build();
  }

  @AfterEach
  void removeContainers() throws Exception {
    String unused = run("cd compose && docker compose -f compose.yaml -f compose.tls.yaml down -v");
  }

  /** Runs in a terminal, as a user does: some commands look for one. */
  private String run(String script) throws IOException, InterruptedException {
    Path file = Files.writeString(dir.resolve("script"), "set -e\n" + COMPOSE + script + "\n");
    Path out = dir.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder("script", "-qec", "bash " + file, "/dev/null")
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().put("COMPOSE_PROJECT_NAME", PROJECT);
    Process process = builder.start();
    assertThat(process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)).isTrue();
    String output = Files.readString(out);
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }

  @Test
  void theExampleOfTheReadmeWorksAsWritten() throws Exception {
    follow("Compose");
  }

  @Test
  void theExampleWithTlsWorksAsWritten() throws Exception {
    follow("Compose with TLS");
  }

  @Test
  void oneCommandRunsASingleNode() throws Exception {
    String example = Manual.example("containers.md", "A single node");
    String name = PROJECT + "-single";
    String put = "bin/silkkv kv put --deadline 60 from outside\n";
    try {
      String output = run(example.replace("my-silkkv", name) + "SILKKV_REBUILD=no " + put);
      assertThat(output).contains("version 1", "version 2");
    } finally {
      String unused = run("docker rm -f " + name + "; docker volume rm " + name);
    }
  }

  private void follow(String heading) throws Exception {
    List<String> commands = new ArrayList<>();
    List<String> printed = new ArrayList<>();
    for (String line : Manual.example("containers.md", heading).lines().toList()) {
      if (line.startsWith("$ ")) {
        commands.add(line.substring(2).replace("cd ops/", "cd "));
      } else {
        printed.add(line);
      }
    }
    assertThat(commands).contains("cd compose", "docker compose up -d");
    assertThat(printed).hasSize(3);
    List<String> lines =
        run(String.join("\n", commands))
            .replaceAll(CONTROL, "")
            .lines()
            .map(String::strip)
            .toList();
    assertThat(lines).containsSubsequence(printed);
  }
}
