package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes all samples with this build, and stores them under its version in {@code
 * ops/src/test/data}. No tier runs it; .github/CONTRIBUTING.md has its command.
 */
class SampleWriter {
  /** These name the machine, expire, or are made anew at each start. */
  private static final Set<String> LEFT_OUT =
      Set.of("log", "node.yaml", "node.pid", "in_use.lock", "DISK_PROBE", "disk", "certs");

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void store(@TempDir Path scratch) throws Exception {
    String version = Release.versionOfThisBuild();
    // Stored files contain this path. After a failure, it stays until the next run.
    Path root = Path.of("/tmp/silkkv-sample-" + version);
    delete(root);
    write(Files.createDirectory(root), scratch.resolve("cluster"), TestCluster.launcher());

    Path archive = Files.move(root.resolve("archive"), Path.of(root + "-archive"));
    try {
      pack(root, "cluster-" + version);
      pack(archive, "archive-" + version);
    } finally {
      delete(archive);
    }
    delete(root);
  }

  /** Leaves killed clusters in the root, and destinations of backups in its {@code archive}. */
  private static void write(Path root, Path scratch, Launcher build) throws Exception {
    try (TestCluster cluster = SampleFeatures.start(root, SampleData.STORED_CLUSTER, build)) {
      new SampleRecording(cluster).write();
      SampleLevelSeven sample = new SampleLevelSeven(cluster);
      sample.write(build);
      sample.killWhileASplitIsPrepared();
    }
    SampleRecording.assertHasServedCalls(root);
    SampleIntents.LEVEL_SEVEN.write(root, build);
    SampleLevelEight.write(root, build);
    SampleIncarnation.write(root, build);
    SampleLevelNine.write(root, build);
    SampleLevelNine.writeBackup(scratch, root.resolve("archive/votes"), build);
    new SampleSafeguards(root).write(build);
  }

  private static void pack(Path dir, String name) throws IOException, InterruptedException {
    String checkout = Checkout.file("").toString();
    for (Path each : walk(dir)) {
      if (LEFT_OUT.contains(each.getFileName().toString())) {
        delete(each);
      } else if (Files.isRegularFile(each)) {
        assertThat(Files.readString(each, ISO_8859_1).contains(checkout))
            .as("%s names the checkout", each)
            .isFalse();
      }
    }
    Path stored = Checkout.file("ops/src/test/data/" + name + ".tar.gz");
    List<String> tar = new ArrayList<>(List.of("tar", "-czf", stored.toString()));
    tar.addAll(List.of("--owner=0", "--group=0", "--numeric-owner"));
    try (Stream<Path> top = Files.list(dir)) {
      top.map(each -> each.getFileName().toString()).sorted().forEach(tar::add);
    }
    Programs.output(dir, tar.toArray(String[]::new));
  }

  private static List<Path> walk(Path dir) throws IOException {
    try (Stream<Path> all = Files.walk(dir)) {
      return all.toList();
    }
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
