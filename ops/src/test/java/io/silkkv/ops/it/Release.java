package io.silkkv.ops.it;

import io.silkkv.ops.local.Launcher;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The releases whose stored data must open. Only a build from git's history needs the commit. */
enum Release {
  FIRST("e2a20c6", "0.1.0"),
  SECOND("a75fbf78", "0.1.0"),
  THIRD("6977bedb", "0.1.0"),
  FOURTH("a91b9849", "0.2.0"),
  FIFTH("e7d87a6d", "0.3.0"),
  SIXTH("2a379498", "0.4.0"),
  SEVENTH("e2c842bb", "0.5.0"),
  EIGHTH("f1995c19", "0.6.0");

  private static final String BUILD =
      "mvn -B -ntp -q -Dquick -DskipTests package -Dno-release -Psdk --projects=ops,client/sdk --also-make";
  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
  private static final Pattern VERSION = Pattern.compile("(?m)^  <version>(.+)</version>");

  private final String commit;
  private final String version;

  Release(String commit, String version) {
    this.commit = commit;
    this.version = version;
  }

  /** The newest release whose version is not this build's. */
  static Release previous() {
    Release newest = values()[values().length - 1];
    return newest.version.equals(versionOfThisBuild()) ? values()[values().length - 2] : newest;
  }

  static String versionOfThisBuild() {
    try {
      String pom = Files.readString(Checkout.file("pom.xml"));
      return VERSION.matcher(pom).results().findFirst().orElseThrow().group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Unpacks what a killed cluster of this release has left; see {@link SampleWriter}. */
  void unpackCluster(Path dir) throws IOException, InterruptedException {
    String name = compareTo(SEVENTH) <= 0 ? commit : version;
    Path stored = Checkout.file("ops/src/test/data/cluster-" + name + ".tar.gz");
    Programs.output(dir, "tar", "-xzf", stored.toString());
  }

  Launcher launcher() throws IOException, InterruptedException {
    return new Launcher(tree().resolve("ops/bin/silkkv"), JAVA_HOME);
  }

  /** A program of these tests, with this release's client as an application had it. */
  ProcessBuilder application(Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    Path lib = tree().resolve("ops/target/dist/lib");
    Path sdk = tree().resolve("client/sdk/target/silkkv-sdk-" + version + ".jar");
    String client = sdk + File.pathSeparator + logging(lib);
    ProcessBuilder program =
        new ProcessBuilder(
            JAVA_HOME.resolve("bin/java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-Dlogback.configurationFile=silkkv-command-logback.xml",
            "-cp",
            client + File.pathSeparator + Checkout.file("ops/target/test-classes"),
            main.getName());
    program.command().addAll(List.of(arguments));
    return program;
  }

  private static Path logging(Path lib) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(lib, "slf4j-api-*.jar")) {
      return found.iterator().next();
    }
  }

  /** Builds it when it is not there yet, which takes git, Maven and a minute. */
  private Path tree() throws IOException, InterruptedException {
    Path tree = Checkout.file("ops/target/release-" + commit);
    Path built = tree.resolve("built");
    if (!Files.exists(built)) {
      String sources = Files.createDirectories(tree).resolve("sources.tar").toString();
      Programs.output(Checkout.file(""), "git", "archive", "--output=" + sources, commit);
      Programs.output(tree, "tar", "-xf", sources, "--exclude=*/src/test");

      ProcessBuilder build = new ProcessBuilder(BUILD.split(" ", -1));
      build.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
      Programs.output(build.directory(tree.toFile()));
      Files.createFile(built);
    }
    return tree;
  }
}
