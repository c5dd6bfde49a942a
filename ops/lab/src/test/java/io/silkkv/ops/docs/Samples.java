package io.silkkv.ops.docs;

import static java.util.Map.entry;

import io.silkkv.ops.docs.Page.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who runs which sample of the user pages. Unless a table here names its section, {@link ManualIT}
 * types a block of shell, and {@link JavaSamplesIT} compiles and runs one of Java.
 *
 * @param runBy sections, as {@code page#heading}, with the test that reads or repeats their samples
 * @param notRun pages, sections, or blocks as {@code page#heading: first-word}, with the reason why
 *     no test runs them as they stand
 */
record Samples(Map<String, String> runBy, Map<String, String> notRun) {
  static final Samples MANUAL =
      new Samples(
          Map.ofEntries(
              entry("backup.md#S3", "S3BackupIT"),
              entry("containers.md#A single node", "ComposeIT"),
              entry("containers.md#Compose", "ComposeIT"),
              entry("kubernetes.md#Helm", "KubernetesIT"),
              entry("kubernetes.md#Kustomize", "KubernetesIT"),
              entry("kubernetes.md#Nightly backups", "KubernetesIT"),
              entry("kubernetes.md#Recover in Kubernetes", "KubernetesIT"),
              entry("kubernetes.md#Remove a pod", "KubernetesIT"),
              entry("kubernetes.md#Replace a volume", "KubernetesIT"),
              entry("getting-started.md#The release archive", "FreshCloneIT"),
              entry("grpc.md#Node.js", "NodeJsIT"),
              entry("grpc.md#Calls of the Node.js client", "NodeJsIT"),
              entry("java-client.md#From the archive", "ReleaseIT"),
              entry("restore.md#Restore a point in time", "PointInTimeIT"),
              entry("runbooks.md#Someone deleted a prefix at 14:07", "PointInTimeIT"),
              entry("runbooks.md#If values were overwritten", "PointInTimeIT"),
              entry("redis.md#Move data from Redis", "RespIT"),
              entry("runbooks.md#Survivors on one machine", "RunbooksIT"),
              entry("runbooks.md#Survivors on several machines", "RunbooksIT"),
              entry("runbooks.md#Move a node", "RunbooksIT"),
              entry("runbooks.md#Move all nodes", "RunbooksIT"),
              entry("spring-boot.md#A service connection", "ServiceConnectionTest"),
              entry("spring-boot.md#A cluster as a service connection", "ClusterConnectionTest"),
              entry("spring-boot.md#Tests", "NamesTest"),
              entry("test-kit.md#Failover", "FailoverTest"),
              entry("test-kit.md#Test kit", "SilkKvExtensionIT"),
              entry("test-kit.md#Slow and broken links", "FaultyClusterContract"),
              entry("test-kit.md#TLS and users", "FaultyClusterContract"),
              entry("test-kit.md#Testcontainers", "SilkKvContainerIT"),
              entry("tls.md#Use your own CA", "TlsIT"),
              entry("tls.md#Clients", "TlsIT")),
          Map.ofEntries(
              entry("benchmarks.md", "need a quiet machine for an hour; tests run them in small"),
              entry("kubernetes.md#Bulk jobs", "needs a Kubernetes cluster with room for a job"),
              entry(
                  "java-client.md#Install",
                  "writes to the user's Maven repository; -Doutside fills one of its own"),
              entry("upgrade.md#One node at a time", "needs an installation under systemd"),
              entry("install.md#Install", "needs three machines"),
              entry("install.md#Make certificates: sudo", "needs three machines"),
              entry("install.md#Start", "needs three machines")));

  private static final Set<String> DATA = Set.of("text", "json", "properties", "xml", "yaml");

  /** Those that no table names, in the order of their pages. */
  List<Block> unlisted(Path root) throws IOException {
    return all(root).stream()
        .filter(block -> !runBy.containsKey(block.section()))
        .filter(block -> names(block).stream().noneMatch(notRun::containsKey))
        .toList();
  }

  /** One line for each sample that nobody runs, and for each row that names none. */
  List<String> problems(Path root) throws IOException {
    List<String> problems = new ArrayList<>();
    for (Block block : unlisted(root)) {
      if (!block.isShell() && !block.language().equals("java")) {
        problems.add(block.section() + ": no test runs a block of '" + block.language() + "'");
      }
    }
    Set<String> unused = new TreeSet<>(runBy.keySet());
    unused.addAll(notRun.keySet());
    List<Path> sources = javaFiles(root);
    for (Block block : all(root)) {
      unused.removeAll(names(block));
      String test = runBy.get(block.section());
      if (test != null && !hasIt(sources, test, block)) {
        problems.add(block.section() + ": " + test + " neither reads nor repeats it");
      }
    }
    unused.forEach(row -> problems.add(row + ": has no sample"));
    return problems;
  }

  private static Set<String> names(Block block) {
    return Set.of(
        block.page(), block.section(), block.section() + ": " + block.text().split("\\s", 2)[0]);
  }

  private static List<Block> all(Path root) throws IOException {
    List<Block> blocks = new ArrayList<>(Page.read(root.resolve("README.md")).blocks());
    for (Path file : Page.manual(root)) {
      blocks.addAll(Page.read(file).blocks());
    }
    blocks.removeIf(block -> DATA.contains(block.language()));
    return blocks;
  }

  private static List<Path> javaFiles(Path root) throws IOException {
    return DocsCheck.files(root).stream()
        .filter(file -> file.toString().endsWith(".java"))
        .toList();
  }

  private static boolean hasIt(List<Path> sources, String test, Block block) throws IOException {
    for (Path file : sources) {
      if (file.endsWith(test + ".java")) {
        String source = Files.readString(file);
        if ((source.contains(block.page() + '"') && source.contains('"' + block.heading() + '"'))
            || withoutSpace(source).contains(withoutSpace(block.text()))) {
          return true;
        }
      }
    }
    return false;
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s", "");
  }
}
