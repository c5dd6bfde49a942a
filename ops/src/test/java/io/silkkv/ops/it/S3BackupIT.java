package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.backup.catalog.CatalogContract;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a real S3 server. */
@Tag("system")
@Needs(Tool.S3_SERVER)
class S3BackupIT extends CatalogContract {
  @TempDir static Path serverDir;
  private static S3Server server;

  @TempDir Path dir;

  @BeforeAll
  static void start() throws IOException {
    server = new S3Server(serverDir);
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  protected ObjectStore emptyStore() {
    return server.store("a path+/" + dir.getFileName());
  }

  @Test
  void aListingGoesOnBehindItsFirstPage() throws IOException {
    for (int i = 0; i < 1_001; i++) {
      store.put("files/" + i, new byte[0]);
    }
    assertThat(store.list("files")).hasSize(1_001);
  }

  @Test
  void aKilledBackupHarmsNoEarlierOneAndTheNextRestores() throws Exception {
    Map<String, String> aws = server.environment();
    try (TestCluster source = RestoreIT.cluster(dir.resolve("source"), 1, 8);
        TestCluster target = RestoreIT.cluster(dir.resolve("target"), 1, 1)) {
      RestoreIT.fill(source, 1, 100);
      String early = source.digest().hex();
      Invocation.run(aws, "backup", store, source).ends(0, "");
      String first = catalog.ids().get(0);

      RestoreIT.fill(source, 2, 4_000);
      int files = store.list("files").size();
      ProcessBuilder command = process("backup", store, source, "--rate=64KiB");
      command.environment().putAll(aws);
      Process backup = command.start();
      try {
        TestCluster.within(TestCluster.START_LIMIT).until(() -> store.list("files").size() > files);
      } finally {
        backup.destroyForcibly().waitFor();
      }
      Invocation.run(aws, "backup", "verify", store).ends(0, first + " ok");
      Invocation.run(aws, "restore", store, target, "--backup", first).ends(0, "restored");
      assertThat(target.digest().hex()).isEqualTo(early);

      Invocation.run(aws, "backup", store, source).ends(0, "");
      Invocation.run(aws, "backup", "prune", store, "--keep=1").ends(0, "deleted backup " + first);
      Invocation.run(aws, "restore", store, target, "--overwrite", "--yes").ends(0, "restored");
      assertThat(target.digest().hex()).isEqualTo(source.digest().hex());
    }
  }

  @Test
  void theManualsCommandsWork() throws Exception {
    Map<String, String> aws = server.environment();
    List<String> lines = Manual.example("backup.md", "S3").lines().toList();
    assertThat(lines.get(0)).matches("export AWS_ACCESS_KEY_ID=\\S+ AWS_SECRET_ACCESS_KEY=\\S+");
    try (TestCluster cluster = RestoreIT.cluster(dir, 1, 1)) {
      for (String line : lines.subList(1, lines.size())) {
        String ours =
            line.replace("my-bucket", S3Server.BUCKET)
                .replaceAll("http\\S+", aws.get("AWS_ENDPOINT_URL"));
        Stream<String> words = Stream.of(ours.split(" +", -1)).skip(1);
        Invocation.run(aws, Stream.concat(words, Stream.of(cluster)).toArray()).ends(0, "");
      }
    }
    Invocation.run(aws, "backup", "verify", server.store("prod")).ends(0, " ok");
  }

  @Test
  void aWrongBucketOrSecretIsExplained() {
    Map<String, String> aws = new HashMap<>(server.environment());
    Invocation.run(aws, "backup", "list", "s3://absent").ends(2, "bucket absent does not exist");
    aws.put("AWS_SECRET_ACCESS_KEY", "wrong");
    Invocation.run(aws, "backup", "list", store).ends(2, "403 SignatureDoesNotMatch");
  }

  @Test
  void missingCredentialsAreExplained() throws Exception {
    assertThat(process("backup", "list", store).start().waitFor()).isEqualTo(2);
    assertThat(dir.resolve("output")).content(UTF_8).contains("set AWS_ACCESS_KEY_ID");
  }

  private ProcessBuilder process(Object... arguments) {
    Launcher launcher =
        new Launcher(Checkout.file("ops/bin/silkkv"), Path.of(System.getProperty("java.home")));
    ProcessBuilder command = launcher.command(Invocation.words(arguments));
    server.isolate(command);
    return command.redirectErrorStream(true).redirectOutput(dir.resolve("output").toFile());
  }
}
