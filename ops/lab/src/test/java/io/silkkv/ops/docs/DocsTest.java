package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
  void theIndexLinksEveryPageOfTheManual() throws IOException {
    Path index = ROOT.resolve("docs/README.md");
    assertThat(Page.manual(ROOT))
        .filteredOn(page -> !page.equals(index))
        .map(page -> index.getParent().relativize(page).toString())
        .isNotEmpty()
        .isSubsetOf(Page.read(index).relativeLinks());
  }

  /** Tests and tables of samples name a page without its folder. */
  @Test
  void noTwoPagesOfTheManualHaveOneName() throws IOException {
    assertThat(Page.manual(ROOT)).map(Path::getFileName).doesNotHaveDuplicates();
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

  @Test
  void scriptsQuotedHeadingsAndTheCommentsOfTestsAreChecked() throws IOException {
    Path module = Files.createDirectories(dir.resolve("module/src/test")).getParent().getParent();
    Files.writeString(module.resolve("own.md"), "# Own");
    Files.writeString(
        module.resolve("entrypoint"),
        "See \"Right\" in page.md, \"Not here\" in page.md, own.md#own");
    Files.writeString(
        module.resolve("src/test/A.java"),
        "/** See gone.md. */\nPath made = dir.resolve(\"a.md\");");

    assertThat(problemsOf("# Right"))
        .containsExactly(
            "module/entrypoint: no heading page.md#not-here",
            "module/src/test/A.java: no file gone.md");
  }

  private List<String> problemsOf(String markdown) throws IOException {
    Files.writeString(dir.resolve("RightTest.java"), "void right() {}");
    Files.writeString(dir.resolve("page.md"), markdown);
    return DocsCheck.problems(dir);
  }
}
