package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocsTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  @TempDir private Path dir;

  @Test
  void linksCommandsSettingsAndTestsInTheDocsExist() throws IOException {
    assertThat(DocsCheck.problems(ROOT)).isEmpty();
  }

  @Test
  void theReadmeLinksEveryPageOfTheManual() throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
      assertThat(files.map(file -> "docs/" + file.getFileName()))
          .filteredOn(name -> name.endsWith(".md"))
          .isNotEmpty()
          .isSubsetOf(Page.read(ROOT.resolve("README.md")).relativeLinks());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[link](wrong.md)",
        "![plot](wrong.svg)",
        "# Right\n[link](#wrong)",
        "| a |\n|---|\n| [link](page.md#wrong) |",
        "`silkkv wrong`",
        "`silkkv kv get --wrong`",
        "`--set node.wrong=1`",
        "`WrongTest`",
        "`RightTest.wrong`",
        "```sh\nsilkkv shard split wrong\n```",
        "```sh\nA='b c' ops/bin/silkkv up \\\n  --wrong\n```",
        "```sh\ncat a | silkkv load - --wrong\n```",
        "```sh\nsilkkv chaos --set wrong=1\n```",
        "```\nkubectl -n silkkv exec pod -- silkkv wrong\n```",
        "```console\n$ docker compose exec n1 silkkv wrong\n```"
      })
  void aMistakeIsFound(String markdown) throws IOException {
    assertThat(problemsOf(markdown)).singleElement().asString().containsIgnoringCase("wrong");
  }

  @Test
  void onlyCommandsInBlocksNeedAllTheirArguments() throws IOException {
    assertThat(problemsOf("`silkkv kv get`")).isEmpty();
    assertThat(problemsOf("```sh\nsilkkv kv get\n```")).hasSize(1);
  }

  @Test
  void shellSyntaxAndOutputAreNoArguments() throws IOException {
    String markdown =
        """
        # A `b`, c?
        [link](#a-b-c) `RightTest.right`
        ```console
        $ silkkv kv put 'a b' "c;d" 2> log # it's a comment
        silkkv prints this
        $ journalctl -u silkkv -f
        ```
        """;
    assertThat(problemsOf(markdown)).isEmpty();
  }

  @Test
  void aSourceThatNamesAMissingPageIsFound() throws IOException {
    Files.writeString(dir.resolve("alerts.yaml"), "See page.md#right, page.md#a and docs/b.md.");
    assertThat(problemsOf("# Right"))
        .containsExactly("alerts.yaml: no heading page.md#a", "alerts.yaml: no file docs/b.md");
  }

  private List<String> problemsOf(String markdown) throws IOException {
    Files.writeString(dir.resolve("RightTest.java"), "void right() {}");
    Files.writeString(dir.resolve("page.md"), markdown);
    return DocsCheck.problems(dir);
  }
}
