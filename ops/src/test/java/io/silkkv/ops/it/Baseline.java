package io.silkkv.ops.it;

import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The oldest build that the promises of API and data hold for, made from git's history. */
final class Baseline {
  static final String COMMIT = "e2a20c6";

  private Baseline() {}

  /** Builds it when it is not there yet, which takes git, Maven and a minute. */
  static Launcher launcher() throws IOException, InterruptedException {
    Path tree = Checkout.file("ops/target/baseline-" + COMMIT);
    if (!Files.exists(tree.resolve("ops/target/dist/bin/silkkv"))) {
      String sources = Files.createDirectories(tree).resolve("sources.tar").toString();
      Programs.output(Checkout.file(""), "git", "archive", "--output=" + sources, COMMIT);
      Programs.output(tree, "tar", "-xf", sources);
      Programs.output(tree, "mvn", "-B", "-ntp", "-q", "-Dquick", "-DskipTests", "package");
    }
    return new Launcher(tree.resolve("ops/bin/silkkv"), Path.of(System.getProperty("java.home")));
  }
}
