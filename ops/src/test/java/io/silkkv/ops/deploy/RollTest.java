package io.silkkv.ops.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script that restarts pods, against a kubectl that plays three of them. */
class RollTest {
  /**
   * A pod that is down comes up after three listings; a deleted one is down and current. At -1 a
   * pod runs but never gets ready, and at -2 it never starts. The file "answers" has the exit codes
   * of the next commands in pods; later ones succeed.
   */
  private static final String KUBECTL =
      """
      #!/usr/bin/env bash
      cd "$(dirname "$0")"
      case "$3 $4" in
        "get statefulset") echo "3 2 2 new" ;;
        "get pods")
          for pod in silkkv-?; do
            read -r revision wait <"$pod"
            echo "$pod $revision ready=$( ((wait == 0)) && echo True || echo False)" "started=$( ((wait == -2)) || echo true)"
            echo "$revision $((wait > 0 ? wait - 1 : wait))" >"$pod"
          done ;;
        exec*)
          code="$(head -n 1 answers)"
          tail -n +2 answers >rest && mv rest answers
          echo "${*:7}: ${code:-0}" >>events
          exit "${code:-0}" ;;
        "delete pod")
          echo "delete $5" >>events
          echo "$5, with $(grep -L ' 0$' silkkv-? | grep -cv "$5") others down" >>deleted
          echo "new 3" >"$5" ;;
      esac
      """;

  @TempDir private Path bin;

  private void program(String name, String text) throws IOException {
    assertThat(Files.writeString(bin.resolve(name), text).toFile().setExecutable(true)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"old 0, 2 1 0", "new 5, 2 1", "old -1, 0 2 1"})
  void aPodIsRestartedOnlyWhileAllOthersAreReady(String first, String order) throws Exception {
    assertThat(deletions(first, "old 0"))
        .containsExactlyElementsOf(
            Stream.of(order.split(" ", -1))
                .map(pod -> "silkkv-" + pod + ", with 0 others down")
                .toList());
  }

  @Test
  void podsThatNeverStartedAreReplacedThoughNoneIsReady() throws Exception {
    assertThat(deletions("old -2", "old -2")).hasSize(3).startsWith("silkkv-2, with 2 others down");
  }

  @Test
  void podsThatRunWithoutBeingReadyAreWaitedFor() throws Exception {
    assertThat(deletions("old 0", "old 4")).hasSize(3).allMatch(line -> line.contains(" 0 others"));
  }

  @Test
  void aReadyPodStaysUntilTheClusterCanSpareItAndTheLastOneIsWarm() throws Exception {
    assertThat(events("3", "3", "3", "1", "2", "3"))
        .filteredOn(event -> !event.endsWith(": 3"))
        .startsWith(
            "status --spare silkkv-2: 1",
            "status --spare silkkv-2: 2",
            "status --spare silkkv-2: 0",
            "delete silkkv-2",
            "pause",
            "status --spare silkkv-1: 0",
            "delete silkkv-1")
        .endsWith("delete silkkv-0");
  }

  @Test
  void aQuestionThatIsRefusedLetsNoReadyPodGo() throws Exception {
    assertThat(events("2", "2", "2"))
        .filteredOn(event -> !event.endsWith(": 2"))
        .startsWith("status --spare silkkv-2: 0", "delete silkkv-2");
  }

  private List<String> events(String... answers) throws Exception {
    assertThat(deletions("old 0", "old 0", answers)).hasSize(3);
    return Files.readAllLines(bin.resolve("events"));
  }

  private List<String> deletions(String first, String others, String... answers) throws Exception {
    program("kubectl", KUBECTL);
    program("sleep", "#!/bin/sh\n[ $1 != 60 ] || echo pause >>\"${0%/*}/events\"\n");
    Files.write(bin.resolve("answers"), List.of(answers));
    Files.writeString(bin.resolve("silkkv-0"), first + "\n");
    Files.writeString(bin.resolve("silkkv-1"), others + "\n");
    Files.writeString(bin.resolve("silkkv-2"), others + "\n");
    ProcessBuilder roll = new ProcessBuilder("kubernetes/roll").redirectErrorStream(true);
    roll.environment().merge("PATH", bin.toString(), (path, own) -> own + ":" + path);

    Process process = roll.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
    return Files.readAllLines(bin.resolve("deleted"));
  }
}
