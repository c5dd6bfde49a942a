package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** {@code ops/release/make} on what this build has made. */
@Tag("system")
@Needs(Tool.GNUPG)
class ReleaseCommandIT {
  private static final List<String> ARTIFACTS =
      List.of(
          "silkkv-sdk",
          "silkkv-testkit",
          "silkkv-testkit-cluster",
          "silkkv-spring-boot-starter",
          "silkkv-client",
          "silkkv-router");

  @TempDir private Path dir;

  @Test
  void withAllInputsItMakesWhatMavenCentralRequires() throws Exception {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
    run("gpg", "--batch", "--passphrase=", "--quick-generate-key", "key@example.org", "ed25519");
    try {
      run(
          make(
              "--url=https://example.org/?a&b",
              "--scm=https://example.org/silkkv.git",
              "--developer=R&D <team@example.org>",
              "--key=key@example.org"));
      Path out = dir.resolve("my release");
      String name = ReleaseArchive.file().getFileName().toString();
      String version = name.replaceAll("^silkkv-|\\.tar\\.gz$", "");
      Programs.output(out, "sha256sum", "-c", name + ".sha256");
      run("gpg", "--verify", out.resolve(name + ".asc").toString());
      run("gpg", "--verify", out.resolve("silkkv-" + version + ".cdx.json.asc").toString());
      assertThat(out.resolve("NOT-PUBLISHABLE.txt")).doesNotExist();
      try (ZipFile bundle =
          new ZipFile(out.resolve("silkkv-" + version + "-central.zip").toFile())) {
        for (String artifact : ARTIFACTS) {
          String base = String.join("/", "io/silkkv", artifact, version, artifact + "-" + version);
          assertDescribed(out.resolve("maven/" + base + ".pom"));
          for (String kind : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
            assertSealed(out.resolve("maven/" + base + kind));
            assertThat(List.of("", ".asc", ".md5", ".sha1"))
                .allMatch(suffix -> bundle.getEntry(base + kind + suffix) != null);
          }
        }
      }
    } finally {
      run("gpgconf", "--kill", "gpg-agent");
    }
  }

  @Test
  void withoutThemItSaysWhatIsMissing() throws Exception {
    run(make("--url=https://example.org"));

    Path out = dir.resolve("my release");
    assertThat(out.resolve("NOT-PUBLISHABLE.txt"))
        .content()
        .contains("without: --scm --developer --key");
    assertThat(out).isDirectoryNotContaining("glob:**.{zip,asc}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--url=example.org", "--developer=Ada", "--key=", "--wrong", "other", "."})
  void badInputIsRefusedBeforeAnyWork(String argument) throws Exception {
    Process make = new ProcessBuilder(make(argument)).directory(dir.toFile()).start();

    assertThat(make.getErrorStream()).asString(UTF_8).contains(argument.replaceFirst(".*=", ""));
    assertThat(make.waitFor()).isEqualTo(2);
    assertThat(dir).isEmptyDirectory();
  }

  private static void assertDescribed(Path file) throws Exception {
    Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
    for (String fact :
        List.of(
            "not(parent)",
            "starts-with(name, 'SilkKV') and description != ''",
            "licenses/license/name = 'Apache-2.0'",
            "url = 'https://example.org/?a&b'",
            "scm/connection = 'scm:git:https://example.org/silkkv.git'",
            "developers/developer[name = 'R&D']/email = 'team@example.org'",
            "not(dependencies/dependency[not(version) or contains(version, '$')])")) {
      assertThat(
              XPathFactory.newInstance()
                  .newXPath()
                  .evaluate("boolean(/project[" + fact + "])", pom))
          .as("%s: %s", file, fact)
          .isEqualTo("true");
    }
  }

  private void assertSealed(Path file) throws Exception {
    run("gpg", "--verify", file + ".asc");
    assertThat(file)
        .hasDigest("MD5", Files.readString(Path.of(file + ".md5")).strip())
        .hasDigest("SHA1", Files.readString(Path.of(file + ".sha1")).strip());
  }

  private static String[] make(String... arguments) {
    String script = Checkout.file("ops/release/make").toString();
    return Stream.concat(
            Stream.of(script, "--no-build", "--no-image", "my release"), Stream.of(arguments))
        .toArray(String[]::new);
  }

  private void run(String... command) throws Exception {
    ProcessBuilder program = new ProcessBuilder(command).directory(dir.toFile());
    program.environment().put("GNUPGHOME", dir.toString());
    Programs.output(program);
  }
}
