package io.silkkv.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.silkkv.ops.local.ClusterDirectory;
import io.silkkv.ops.local.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher in a fake installation, with fake JDKs that print their arguments. */
class LauncherTest {
  private static final Path LAUNCHER = Path.of("bin", "silkkv").toAbsolutePath();
  private static final String BASH = System.getProperty("silkkv.bash", "bash");

  /** The first line of a fake Java that passes the launcher's trial and does nothing else in it. */
  private static final String STARTS = "#!/bin/sh\ncase \"$*\" in *TrialStart) exit; esac\n";

  @TempDir private Path dir;
  private Path script;

  /** What runs the shell of the launcher. */
  private final List<String> prefix = new ArrayList<>();

  private record Result(int exitCode, String out, String err) {}

  @BeforeEach
  void install() throws IOException {
    Path bin = Files.createDirectories(dir.resolve("dist/bin"));
    write("dist/lib/silkkv-ops-1.jar", "old");
    Files.createDirectories(dir.resolve("dist/lab"));
    script = bin.resolve("silkkv");
    Files.copy(LAUNCHER, script);
    copyParts(script, "lab.bash");
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  private static void copyParts(Path launcher, String optional) throws IOException {
    for (String name : List.of("options.bash", "flags.bash", "archives.bash", optional)) {
      Files.copy(LAUNCHER.resolveSibling(name), launcher.resolveSibling(name));
    }
  }

  private Path fakeJdk(String name, String version) throws IOException {
    Path home = dir.resolve(name);
    if (Files.exists(home)) {
      return home;
    }
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"jdk=" + name + "\" \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  /** The oldest that will do. */
  private Path jdk25() throws IOException {
    return fakeJdk("jdk25", "25.0.3");
  }

  private Path write(String name, String text) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text + "\n");
  }

  /** A program that the launcher finds first. */
  private void tool(String name, String body) throws IOException {
    assertThat(write("tools/" + name, "#!/bin/sh\n" + body).toFile().setExecutable(true)).isTrue();
  }

  private Result runWith(Path launcher, String command, String... variables) throws Exception {
    Map<String, String> environment = new HashMap<>();
    environment.put("SILKKV_JAVA_HOME", jdk25().toString());
    for (int i = 0; i < variables.length; i += 2) {
      environment.put(variables[i], variables[i + 1]);
    }
    return run(launcher, environment, command);
  }

  private Result run(Path launcher, Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(BASH, launcher.toString()));
    command.addAll(List.of(arguments));
    Path out = dir.resolve("out");
    Path err = dir.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.matches(".*(SILKKV_|JAVA_.*OPTIONS).*"));
    builder.environment().keySet().removeAll(List.of("JAVA_HOME", "XDG_CACHE_HOME"));
    builder.environment().put("HOME", dir.toString());
    builder.environment().put("PATH", dir.resolve("tools") + ":" + System.getenv("PATH"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /** Where {@code silkkv archive} would write: for nodes, for commands, and for large nodes. */
  private List<Path> archives() throws Exception {
    String jdk = jdk25().toString();
    return run(script, Map.of("SILKKV_JAVA_HOME", jdk), "archive")
        .out()
        .lines()
        .filter(line -> line.startsWith("-Dsilkkv.archive."))
        .map(line -> Path.of(line.substring(line.indexOf('=') + 1)))
        .toList();
  }

  @Test
  void anUpgradeInPlaceUsesNoOldArchiveThoughSizesAndTimesAreEqual() throws Exception {
    for (Path archive : archives()) {
      Files.writeString(archive, "classes");
    }
    assertThat(runWith(script, "node").out()).contains(".archive");
    assertThat(runWith(script, "status").out()).contains(".archive");

    FileTime date = Files.getLastModifiedTime(dir.resolve("dist/lib/silkkv-ops-1.jar"));
    Files.setLastModifiedTime(write("dist/lib/silkkv-ops-1.jar", "new"), date);

    assertThat(runWith(script, "node").out()).doesNotContain(".archive");
    assertThat(runWith(script, "status").out()).doesNotContain(".archive");
  }

  @ParameterizedTest
  @CsvSource({"node", "status", "resp", "backup", "up"})
  void anUpgradeInPlaceUsesOnlyTheListedJars(String command) throws Exception {
    for (String jar :
        List.of("grpc-api-1", "grpc-api-2", "silkkv-node-1", "silkkv-node-2", "silkkv-ops-2")) {
      write("dist/lib/" + jar + ".jar", "");
    }
    Path lib = dir.resolve("dist/lib");
    Files.writeString(lib.resolve("jars.txt"), "lib/silkkv-node-2.jar:lib/grpc-api-2.jar");
    assertThat(classPath(jdk25().toString(), command).replace(lib + "/", ""))
        .isEqualTo("silkkv-node-2.jar:grpc-api-2.jar:silkkv-ops-2.jar");

    Files.delete(lib.resolve("grpc-api-2.jar"));
    Result incomplete = runWith(script, command);
    assertThat(incomplete.exitCode()).isEqualTo(2);
    assertThat(incomplete.err()).contains("grpc-api-2.jar is missing");
  }

  /** The last one counts; /tmp without any. */
  private static String temporaryDirectory(Result started) {
    return started
        .out()
        .lines()
        .filter(line -> line.startsWith("-Djava.io.tmpdir="))
        .map(line -> line.substring(line.indexOf('=') + 1))
        .reduce("/tmp", (earlier, later) -> later);
  }

  /** As on a mount with noexec, which only root could make, files elsewhere cannot be run. */
  private void onlyRunsCodeIn(String name) throws IOException {
    tool("chmod", "case \"$2\" in " + dir.resolve(name) + "/*) exec /bin/chmod \"$@\" ;; esac");
  }

  @Test
  void aTemporaryDirectoryThatWorksIsKeptAndLeftEmpty() throws Exception {
    Path asked = Files.createDirectory(dir.resolve("asked"));
    Result result =
        runWith(
            script,
            "restore",
            "SILKKV_JAVA_OPTS",
            "-Djava.io.tmpdir=" + asked,
            "TMPDIR",
            dir.toString());

    assertThat(temporaryDirectory(result)).isEqualTo(asked.toString());
    assertThat(asked).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"node", "resp", "restore", "engine", "bench"})
  void aTemporaryDirectoryThatCannotHoldLibrariesIsReplaced(String command) throws Exception {
    String other = Files.createDirectory(dir.resolve("other")).toString();
    String missing = "-Djava.io.tmpdir=" + dir.resolve("missing");
    assertThat(
            temporaryDirectory(
                runWith(script, command, "SILKKV_JAVA_OPTS", missing, "TMPDIR", other)))
        .isEqualTo(other);

    onlyRunsCodeIn("cache");
    String cache = Files.createDirectory(dir.resolve("cache")).toString();
    Result result = runWith(script, command, "TMPDIR", other, "XDG_CACHE_HOME", cache);
    assertThat(temporaryDirectory(result)).isEqualTo(cache + "/silkkv");

    assertThat(result.err()).isEmpty();
  }

  @Test
  void kvSpendsNoTimeOnAProbe() throws Exception {
    tool("mktemp", "touch " + dir.resolve("probed"));
    assertThat(runWith(script, "kv").exitCode()).isZero();
    assertThat(dir.resolve("probed")).doesNotExist();
  }

  @Test
  void theFilesOfARestoreStayInATemporaryDirectoryThatRunsNoCode() throws Exception {
    Files.writeString(jdk25().resolve("bin/java"), "#!/bin/sh\necho \"$TMPDIR\"\n");
    Path asked = Files.createDirectory(dir.resolve("asked"));
    onlyRunsCodeIn(".cache");

    Result result =
        runWith(
            script,
            "restore",
            "SILKKV_JAVA_OPTS",
            "-Djava.io.tmpdir=" + asked,
            "TMPDIR",
            dir.resolve("missing").toString());

    assertThat(result.out()).isEqualTo(asked + "\n");
  }

  @Test
  void withoutAnyTemporaryDirectoryOnlyWhatNeedsOneIsRefused() throws Exception {
    onlyRunsCodeIn("nowhere");

    assertThat(runWith(script, "node").exitCode()).isZero();
    assertThat(runWith(script, "kv").exitCode()).isZero();
    Result demo = runWith(script, "demo");
    assertThat(demo.exitCode()).isEqualTo(2);
    assertThat(demo.err()).contains("/tmp", "noexec", "TMPDIR");
  }

  /** The launcher as the first process of a container. Fakes send it the signals. */
  @Nested
  class AsProcessOne {
    private final List<String> unshare =
        List.of("unshare", "--map-root-user", "--pid", "--mount-proc", "--kill-child");

    @BeforeEach
    void needsNamespaces() throws Exception {
      // A signal that this JVM was told to ignore would be ignored by all of its children.
      prefix.addAll(List.of("env", "--default-signal"));
      prefix.addAll(unshare);
      String probe = String.join(" ", prefix) + " true";
      assumeTrue(new ProcessBuilder("sh", "-c", probe).start().waitFor() == 0);
    }

    private Result runJava(String body) throws Exception {
      Files.writeString(jdk25().resolve("bin/java"), STARTS + body + "\n");
      return runWith(script, "node");
    }

    @ParameterizedTest
    @CsvSource({"TERM, 143", "INT, 130"})
    void aSignalBeforeJavaEndsIt(String signal, int exitCode) throws Exception {
      tool("locale", "kill -" + signal + " 1");
      Result result = runJava("echo started");
      assertThat(result.exitCode()).isEqualTo(exitCode);
      assertThat(result.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TERM, 143", "INT, 130"})
    void aSignalEndsAJavaWithoutHandlers(String signal, int exitCode) throws Exception {
      assertThat(runJava("kill -" + signal + " 1; exec sleep 600").exitCode()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource({"TERM", "INT", "QUIT"})
    void aJavaWithHandlersEndsInItsOwnWay(String signal) throws Exception {
      assumeTrue(
          signal.equals("TERM") || BASH.equals("bash"), "an old bash leaves the others ignored");
      // The launcher's last step is to catch SIGQUIT.
      Result result =
          runJava(
              "trap 'echo stopped; exit 7' "
                  + signal
                  + "\n"
                  + "until grep -q '^SigCgt:.*[4-7c-f]$' /proc/1/status; do :; done\n"
                  + "kill -"
                  + signal
                  + " 1; sleep 600 & wait");
      assertThat(result).isEqualTo(new Result(7, "stopped\n", ""));
    }
  }

  @Test
  void theNamedJdkIsUsedAndOptionsOfTheUserComeLast() throws Exception {
    Result result =
        run(
            script,
            Map.of("SILKKV_JAVA_HOME", jdk25().toString(), "SILKKV_JAVA_OPTS", "-Xmx1g -Dx=y"),
            "status",
            "--json");
    assertThat(result.err()).isEmpty();
    assertThat(result.exitCode()).isZero();
    List<String> lines = result.out().lines().toList();
    assertThat(lines).startsWith("jdk=jdk25").endsWith("io.silkkv.ops.OpsMain", "status", "--json");
    assertThat(lines).containsSubsequence("-XX:TieredStopAtLevel=1", "-Xmx1g", "-Dx=y", "-cp");
    assertThat(lines).noneMatch(line -> line.contains("final-field-mutation"));
  }

  @Test
  void theNewestJdkIsFoundAndGetsItsFlags() throws Exception {
    Files.createDirectories(dir.resolve(".jdks"));
    Path newest = fakeJdk("jdk99", "99.0.1");
    Files.createSymbolicLink(dir.resolve(".jdks/newest"), newest);
    Path older = jdk25();
    Result result =
        run(script, Map.of("JAVA_HOME", older.toString()), "node", "--config", "my file.yaml");
    assertThat(result.out().lines())
        .startsWith("jdk=jdk99")
        .contains(
            "-XX:-AOTAdapterCaching",
            "-XX:-AOTReplayTraining",
            "-XX:-OmitStackTraceInFastThrow",
            "--enable-final-field-mutation=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED")
        .endsWith("io.silkkv.node.NodeMain", "--config", "my file.yaml");
  }

  @ParameterizedTest
  @CsvSource({"99.0.1, 99.0.5", "99.0.9, 99.0.10", "99, 99.0.1", "99.0.4, 99.0.4.1"})
  void ofTwoUpdatesOfAJdkTheLaterOneIsUsed(String earlier, String later) throws Exception {
    fakeJdk(".jdks/later", later);
    Result result = run(script, Map.of("JAVA_HOME", fakeJdk("earlier", earlier).toString()), "kv");
    assertThat(result.out()).startsWith("jdk=.jdks/later");
  }

  @ParameterizedTest
  @CsvSource({"25.0.3, node, true", "26.0.2, load, true", "27, node, false"})
  void compactHeadersAreOffWhereTheyCorruptArrays(String version, String command, boolean off)
      throws Exception {
    String jdk = fakeJdk("jdk", version).toString();
    assertThat(runWith(script, command, "SILKKV_JAVA_HOME", jdk).out().lines())
        .filteredOn(flag -> flag.contains("CompactObjectHeaders"))
        .isEqualTo(off ? List.of("-XX:-UseCompactObjectHeaders") : List.of());
  }

  @ParameterizedTest
  @CsvSource({"JAVA_TOOL_OPTIONS", "SILKKV_JAVA_OPTS", "_JAVA_OPTIONS"})
  void noOptionTurnsThoseHeadersOn(String variable) throws Exception {
    Files.writeString(
        jdk25().resolve("bin/java"),
        STARTS + "printf '%s\\n' $JAVA_TOOL_OPTIONS \"$@\" $_JAVA_OPTIONS\n");
    assertThat(runWith(script, "node", variable, "-XX:+UseCompactObjectHeaders").out().lines())
        .filteredOn(flag -> flag.contains("CompactObjectHeaders"))
        .last()
        .asString()
        .contains("-XX:-Use");
  }

  @Test
  void aNodeStartsFromTheArchiveOfItsJavaWhenThereIsOne() throws Exception {
    Map<String, String> java25 =
        Map.of("SILKKV_JAVA_HOME", jdk25().toString(), "_SILKKV_CHILD", "1");
    Map<String, String> java26 =
        Map.of("SILKKV_JAVA_HOME", fakeJdk("jdk26", "26").toString(), "_SILKKV_CHILD", "1");
    Path archive = archives().getFirst();
    assertThat(run(script, java25, "node").out()).doesNotContain("classes-", "-Xlog:cds");

    Files.createFile(archive);
    assertThat(run(script, java25, "node").out().lines())
        .contains("-XX:AOTCache=" + archive, "-Xlog:cds*=off,aot*=off:stderr");
    assertThat(run(script, java25, "status").out()).doesNotContain("classes-");
    assertThat(run(script, java26, "node").out()).doesNotContain("classes-");
  }

  @Test
  void anArchiveIsMadeAgainForAnUpdatedJdkAndOnlyThen() throws Exception {
    Path home = jdk25();
    Map<String, String> jdk = Map.of("SILKKV_JAVA_HOME", home.toString());
    Files.createFile(archives().get(0));
    assertThat(run(script, jdk, "archive", "--if-missing").out()).isEmpty();
    assertThat(run(script, jdk, "node").out()).contains("-XX:+VerifySharedSpaces");

    Files.setLastModifiedTime(home.resolve("bin/java"), FileTime.fromMillis(1_000));

    assertThat(run(script, jdk, "node").out()).doesNotContain(".archive");
    assertThat(run(script, jdk, "archive", "--if-missing").out()).endsWith("--if-missing\n");
  }

  @Test
  void theTrialForAnArchiveGetsNoSettingOfTheRealNode() throws Exception {
    Path home = jdk25();
    Files.writeString(home.resolve("bin/java"), "#!/bin/sh\nenv\n");
    assertThat(runWith(script, "node", "SILKKV_NODE_DATA_DIR", "/real").out()).contains("/real");
    assertThat(
            runWith(
                    script,
                    "archive",
                    "SILKKV_NODE_DATA_DIR",
                    "/real",
                    "_JAVA_OPTIONS",
                    "-Da=/real")
                .out())
        .contains("PATH=")
        .doesNotContain("/real");
  }

  /** The fake JVM makes an archive for as long as it is left alone. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void atATerminalTheArchiveIsMadeAfterUpAndGivesWayToTheNextNode() throws Exception {
    Path home = jdk25();
    Path making = dir.resolve("making");
    Files.writeString(
        home.resolve("bin/java"),
        """
        #!/bin/sh
        case "$*" in *--give-way)
          ln -s $$ ~/dist/making.lock; echo $$ >~/pid; mv ~/pid ~/making
          while [ -L ~/dist/making.lock ]; do sleep 0.1; done
        esac
        """);
    assertThat(runWith(script, "up").err()).isEmpty();

    Result typed =
        run(
            write("typed", "script -qc \"" + BASH + " '" + script + "' up\" /dev/null </dev/null"),
            Map.of("SILKKV_JAVA_HOME", home.toString()));
    assertThat(typed.out()).contains("class archive");
    await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(making));
    ProcessHandle maker =
        ProcessHandle.of(Long.parseLong(Files.readString(making).strip())).orElseThrow();

    assertThat(runWith(script, "status").exitCode()).isZero();
    assertThat(maker.isAlive()).isTrue();
    assertThat(runWith(script, "node").exitCode()).isZero();
    assertThat(maker.onExit()).succeedsWithin(Duration.ofMinutes(2));
  }

  @Test
  void theNodeThatMakesAnArchiveUsesNone() throws Exception {
    String jdk = jdk25().toString();
    Files.createFile(archives().get(0));
    String making = "-XX:AOTCacheOutput=/tmp/new";
    assertThat(
            run(script, Map.of("SILKKV_JAVA_HOME", jdk, "SILKKV_JAVA_OPTS", making), "node").out())
        .contains(making)
        .doesNotContain("-XX:AOTCache=");
  }

  @Test
  void theCommandThatMakesAnArchiveUsesNone() throws Exception {
    Files.writeString(archives().get(1), "classes");
    assertThat(runWith(script, "kv", "SILKKV_JAVA_OPTS", "-Xshare:dump").out())
        .contains("-Xshare:dump")
        .doesNotContain(".archive");
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -Xshare:off",
    "_JAVA_OPTIONS, -Xshare:auto",
    "JDK_JAVA_OPTIONS, -XX:SharedArchiveFile=mine",
    "SILKKV_JAVA_OPTS, -XX:AOTMode=off"
  })
  void theUsersChoiceOfSharingReplacesEachArchive(String variable, String option) throws Exception {
    for (Path archive : archives()) {
      Files.writeString(archive, "classes");
    }
    assertThat(runWith(script, "node", variable, option).out()).doesNotContain(".archive");
    assertThat(runWith(script, "kv", variable, option).out()).doesNotContain(".archive");
    assertThat(runWith(script, "kv", variable, "-Dtitle=AOT").out()).contains(".archive");
  }

  @Test
  void eachKindOfKvAddsToTheArchiveOnceItGotAReply() throws Exception {
    Files.writeString(
        jdk25().resolve("bin/java"),
        STARTS
            + """
            for word; do
              case $word in
                -XX:DumpLoadedClassList=*) echo 'MessageDeframer$SingleMessageProducer' >"${word#*=}" ;;
                --classes=*) kind=${word#*=} ;;
                --into=*) echo classes >"${word#*=}"; mkdir -p "${word#*=}.lists/${kind%%=*}" ;;
              esac
            done
            printf '%s\\n' "$@"
            """);
    Path archive = archives().get(1);
    Map<String, String> jdk = Map.of("SILKKV_JAVA_HOME", dir.resolve("jdk25").toString());
    for (String line : List.of("kv put a 1", "kv get a", "kv get a --cacert=ca.crt")) {
      assertThat(run(script, jdk, line.split(" ", -1)).out()).contains("DumpLoadedClassList");
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> assertThat(dir.resolve("dist")).isDirectoryNotContaining("glob:**.classes"));
      assertThat(run(script, jdk, line.split(" ", -1)).out())
          .contains("-XX:SharedArchiveFile=" + archive)
          .doesNotContain("DumpLoadedClassList");
    }
  }

  @Test
  void theClassPathOfKvIsShortAndBeginsThatOfOtherCommands() throws Exception {
    write("dist/lib/ratis-server-1.jar", "");
    String jdk = jdk25().toString();
    assertThat(classPath(jdk, "kv")).contains("silkkv-ops").doesNotContain("ratis");
    assertThat(classPath(jdk, "status")).startsWith(classPath(jdk, "kv")).contains("ratis");
  }

  @Test
  void withoutArgumentsJavaGetsNone() throws Exception {
    Result result = run(script, Map.of("SILKKV_JAVA_HOME", jdk25().toString()));
    assertThat(result.out()).endsWith("io.silkkv.ops.OpsMain\n");
  }

  @Test
  void quotesKeepSpacesInAnOptionAndStarsAreNoPatterns() throws Exception {
    assertThat(
            runWith(script, "status", "SILKKV_JAVA_OPTS", " -Da='b c'\t\"-Dd=it's\" * ")
                .out()
                .lines())
        .containsSequence("-Da=b c", "-Dd=it's", "*");
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "101, 1", "1, 2", "3, 3", "134, 134"})
  void aShortCommandEndsWithOneOnlyIfJavaMeantIt(int ofJava, int expected) throws Exception {
    Files.writeString(jdk25().resolve("bin/java"), "#!/bin/sh\nexit " + ofJava);
    assertThat(runWith(script, "status").exitCode()).isEqualTo(expected);
  }

  @Test
  void aShortCommandStartsOneJvmThatHasTheInput() throws Exception {
    Files.writeString(jdk25().resolve("bin/java"), "#!/bin/sh\ncat >>~/read\n");
    prefix.addAll(List.of("sh", "-c", "echo value | \"$@\"", "sh"));
    assertThat(runWith(script, "status", "JAVA_TOOL_OPTIONS", "-Xmx1g").exitCode()).isZero();
    assertThat(dir.resolve("read")).hasContent("value");
  }

  @ParameterizedTest
  @CsvSource({"node", "resp", "up", "lock", "backup"})
  void aLongCommandTakesThePlaceOfTheLauncherOnceItsJvmHasStarted(String command) throws Exception {
    Path java = jdk25().resolve("bin/java");
    Files.writeString(java, STARTS + "echo $PPID; exit 1");
    assertThat(runWith(script, command, "JAVA_TOOL_OPTIONS", "-Xmx1g"))
        .isEqualTo(new Result(1, ProcessHandle.current().pid() + "\n", ""));

    Files.writeString(java, "#!/bin/sh\necho no room; exit 1");
    Result refused = runWith(script, command, "JAVA_TOOL_OPTIONS", "-Xmx1g");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("no room", "cannot start", "JAVA_TOOL_OPTIONS");
  }

  /** The JDK of this test, with a lib of this module's classes. */
  @Nested
  class WithARealJvm {
    private Result start(String command, String variable, String options) throws Exception {
      return run(
          script,
          Map.of(
              "SILKKV_JAVA_HOME",
              System.getProperty("java.home"),
              "SILKKV_MEMORY_MIB",
              "1152",
              variable,
              options),
          command);
    }

    /** Stands for both main classes. */
    @BeforeEach
    void installAProgram() throws Exception {
      Path classes =
          Path.of(TrialStart.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      Files.delete(dir.resolve("dist/lib/silkkv-ops-1.jar"));
      Files.createSymbolicLink(dir.resolve("dist/lib/classes.jar"), classes);
      Files.writeString(
          script,
          Files.readString(script)
              .replaceAll("io\\.silkkv\\.\\w+\\.\\w+Main", TrialStart.class.getName()));
    }

    @ParameterizedTest
    @CsvSource({
      "status, JAVA_TOOL_OPTIONS, -XX:+UseG1GC -XX:SoftMaxHeapSize=400m",
      "status, JDK_JAVA_OPTIONS, -Xms300m -Xlog:gc:stderr",
      "node, JAVA_TOOL_OPTIONS, -XX:+UseParallelGC -XX:InitialTenuringThreshold=7",
      "node, _JAVA_OPTIONS, -XX:+UnlockExperimentalVMOptions -XX:G1NewSizePercent=50 -Xmx100m",
      "resp, SILKKV_JAVA_OPTS, -XX:MaxHeapSize=64m"
    })
    void itStartsWithOptionsThatOursWouldCollideWith(
        String command, String variable, String options) throws Exception {
      Result result = start(command, variable, options);
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(result.out()).isEmpty();
      assertThat(result.err().contains("[gc")).isEqualTo(options.contains("-Xlog"));
    }

    @ParameterizedTest
    @CsvSource({
      "status, JAVA_TOOL_OPTIONS, -Xmx1k, heap",
      "status, JAVA_TOOL_OPTIONS, -Xlog:gc:/missing/gc.log, /missing/gc.log",
      "status, JDK_JAVA_OPTIONS, --add-modules=missing, missing",
      "node, SILKKV_JAVA_OPTS, -javaagent:/missing.jar, /missing.jar",
      "lock, _JAVA_OPTIONS, -XX:+Missing, Unrecognized"
    })
    void whatKeepsItFromStartingIsBadInput(
        String command, String variable, String options, String said) throws Exception {
      Result result = start(command, variable, options);
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.out()).isEmpty();
      assertThat(result.err()).contains(said, "cannot start");
    }
  }

  @Test
  void theJarsOfANodeAreNamedInOneOrder() throws Exception {
    Path lib = dir.resolve("dist/lib");
    for (String jar : List.of("b.jar", "a.jar", "C.jar")) {
      Files.createFile(lib.resolve(jar));
    }
    assertThat(classPath(jdk25().toString(), "node"))
        .startsWith(lib + "/C.jar:" + lib + "/a.jar:" + lib + "/b.jar");
  }

  @Test
  void aNodeFitsIntoTheMemoryThatItHas() throws Exception {
    String jdk = jdk25().toString();
    assertThat(nodeMemory(jdk, "4096")).containsExactly(1728, 1194);
    assertThat(nodeMemory(jdk, "1088")).containsExactly(256, 640);
    assertThat(nodeMemory(jdk, "892")).containsExactly(200, 500);
    assertThat(nodeMemory(jdk, "512")).containsExactly(128, 192);
    Result refused =
        run(script, Map.of("SILKKV_JAVA_HOME", jdk, "SILKKV_MEMORY_MIB", "511"), "node");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("needs 512 MiB of memory, but only 511 MiB");
  }

  /** MiB of heap and off-heap. */
  private List<Integer> nodeMemory(String jdk, String limit) throws Exception {
    return run(script, Map.of("SILKKV_JAVA_HOME", jdk, "SILKKV_MEMORY_MIB", limit), "node")
        .out()
        .lines()
        .filter(line -> line.startsWith("-Xmx") || line.startsWith("-XX:MaxDirect"))
        .map(line -> Integer.parseInt(line.replaceAll("[^0-9]", "")))
        .toList();
  }

  @Test
  void onlyTheProcessesOfAPeerSeeItsLibraries() throws Exception {
    String jdk = jdk25().toString();
    assertThat(classPath(jdk, "bench", "cluster", "--systems=etcd,rheakv")).doesNotContain("peers");
    assertThat(classPath(jdk, "bench-worker", "silkkv")).doesNotContain("peers");
    assertThat(classPath(jdk, "bench-worker", "etcd")).endsWith("/lib/../peers/etcd/*");
    // RheaKV's own versions of what we use too must win.
    assertThat(classPath(jdk, "bench-worker", "rheakv"))
        .contains("/peers/rheakv/*:")
        .endsWith("/lib/silkkv-ops-1.jar");
    assertThat(classPath(jdk, "bench-worker", "rheakv-node"))
        .contains("/peers/rheakv/*:")
        .endsWith("/lib/silkkv-ops-1.jar");
  }

  private String classPath(String jdk, String... arguments) throws Exception {
    List<String> lines =
        run(script, Map.of("SILKKV_JAVA_HOME", jdk), arguments).out().lines().toList();
    return lines.get(lines.indexOf("-cp") + 1);
  }

  @ParameterizedTest
  @CsvSource({"1.8.0_292, 8.0", "21.0.9, 21.0.9", "25, 25", "25-ea, 25", "25.0.2.1, 25.0.2.1"})
  void aJdkThatIsTooOldIsRefusedWithARemedy(String version, String shown) throws Exception {
    Result result =
        run(script, Map.of("SILKKV_JAVA_HOME", fakeJdk("old", version).toString()), "status");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("is Java " + shown + ", but 25.0.3 or newer is needed");
  }

  @Test
  void aHomeWithoutJavaIsRefusedWithARemedy() throws Exception {
    Result result = run(script, Map.of("SILKKV_JAVA_HOME", "/nowhere"), "status");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("SILKKV_JAVA_HOME=/nowhere has no bin/java");
  }

  @Test
  void aLinkToTheLauncherFindsItsInstallation() throws Exception {
    Path link = dir.resolve("link");
    Files.createSymbolicLink(link, script);
    Result result = run(link, Map.of("SILKKV_JAVA_HOME", jdk25().toString()), "status");
    assertThat(result.exitCode()).isZero();
    assertThat(result.out()).contains("dist/lib/silkkv-ops-1.jar");
  }

  @Test
  void onlyTheWorkerOfTheEngineBenchmarkSeesRocksDb() throws Exception {
    Map<String, String> jdk = Map.of("SILKKV_JAVA_HOME", jdk25().toString());
    assertThat(run(script, jdk, "bench-worker", "engine").out()).contains("peers/rocksdb/*");
    assertThat(run(script, jdk, "bench", "engine").out()).doesNotContain("peers/");
  }

  @Test
  void aReleaseSaysWhereTheLabIs() throws Exception {
    Files.delete(dir.resolve("dist/lab"));
    Result result = runWith(script, "chaos");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("'chaos' is not part of a release").hasLineCount(1);
  }

  @Test
  void shortCommandsUseTheArchiveOfTheseVeryJars() throws Exception {
    Map<String, String> jdk = Map.of("SILKKV_JAVA_HOME", jdk25().toString());
    write("dist/lib/a.jar", "old");
    Path archive = Files.writeString(archives().get(1), "classes");
    assertThat(run(script, jdk, "kv").out().lines()).contains("-XX:SharedArchiveFile=" + archive);
    assertThat(run(script, jdk, "up").out().lines()).contains("-XX:SharedArchiveFile=" + archive);
    write("dist/lib/a.jar", "upgraded");
    assertThat(run(script, jdk, "status").out()).doesNotContain("SharedArchiveFile");
  }

  /** 32 CPUs and 128 GiB, whose /proc and /sys lie below machine/. */
  @Nested
  class OnAServer {
    @BeforeEach
    void fakeMachine() throws IOException {
      tool("cat", "for file; do sed '' \"$HOME/machine$file\"; done");
      tool("nproc", "echo 32");
      write("machine/proc/meminfo", "MemTotal:   134217728 kB\nMemFree: 1 kB");
    }

    private List<String> node(String... variables) throws Exception {
      Result result = runWith(script, "node", variables);
      assertThat(result.err()).isEmpty();
      return result.out().lines().toList();
    }

    @Test
    void aNodeMayUseItButTouchesLittle() throws Exception {
      assertThat(node())
          .contains("-Xmx65216m", "-Xms256m", "-XX:+UseZGC", "-XX:ActiveProcessorCount=32")
          .doesNotContain("-XX:+AlwaysPreTouch");
    }

    @Test
    void memoryThatIsSetAsideIsTouchedAtTheStart() throws Exception {
      assertThat(node("SILKKV_MEMORY_MIB", "12288"))
          .contains("-Xmx5824m", "-Xms5824m", "-XX:+AlwaysPreTouch", "-XX:-ZUncommit");
      assertThat(node("SILKKV_MEMORY_MIB", "262144")).contains("-Xms256m");
      assertThat(node("SILKKV_MEMORY_MIB", "12288", "SILKKV_JAVA_OPTS", "-Xmx2g"))
          .contains("-Xms256m");
    }

    @Test
    void nodesWithoutCompressedPointersHaveTheirOwnArchive() throws Exception {
      List<Path> archives = archives();
      String small = "-XX:AOTCache=" + Files.createFile(archives.get(0));
      String large = "-XX:AOTCache=" + Files.createFile(archives.get(2));
      assertThat(node("SILKKV_MEMORY_MIB", "12288")).contains("-XX:+UseZGC", large);
      assertThat(node("SILKKV_MEMORY_MIB", "4096")).contains("-XX:+UseG1GC", small);
      assertThat(node("SILKKV_CPUS", "2")).contains("-XX:+UseG1GC", large);
    }

    @Test
    void declaredCpusCountForEveryCommand() throws Exception {
      assertThat(node("SILKKV_CPUS", "2"))
          .contains("-XX:ActiveProcessorCount=2")
          .doesNotContain("-XX:ActiveProcessorCount=32");
      assertThat(runWith(script, "resp", "SILKKV_CPUS", "2").out().lines())
          .contains("-XX:ActiveProcessorCount=2", "-XX:+UseG1GC");
      assertThat(runWith(script, "node", "SILKKV_CPUS", "500m").err())
          .contains("SILKKV_CPUS=500m is not a whole number");
    }

    @Test
    void theNodesOfALocalClusterStaySmall() throws Exception {
      assertThat(node("_SILKKV_CHILD", "1"))
          .contains("-Xmx256m", "-XX:+UseG1GC", "-XX:+AlwaysPreTouch")
          .contains("-XX:InitiatingHeapOccupancyPercent=45");
    }

    @ParameterizedTest
    @CsvSource({"26, InitiatingHeapOccupancyPercent, G1IHOP", "27, G1IHOP, InitiatingHeap"})
    void theMarkingThresholdHasTheNameThatTheJdkKnows(String version, String name, String other)
        throws Exception {
      String jdk = fakeJdk("jdk" + version, version).toString();
      assertThat(node("_SILKKV_CHILD", "1", "SILKKV_JAVA_HOME", jdk))
          .contains("-XX:" + name + "=45")
          .noneMatch(flag -> flag.contains(other));
    }

    @Test
    void aNodeOfUpStaysSmallWhenItIsStartedByHand() throws Exception {
      String config = write("my cluster/n1/node.yaml", "").toString();
      Map<String, String> java = Map.of("SILKKV_JAVA_HOME", jdk25().toString());
      assertThat(run(script, java, "node", "--config", config).out()).doesNotContain("-Xmx256m");

      ClusterSpec spec = new ClusterSpec(new UUID(1, 1), 3, 7400, 1, List.of(), 0, false);
      new ClusterDirectory(dir.resolve("my cluster"))
          .write(new ClusterDirectory.Stored(spec, true));
      assertThat(run(script, java, "node", "--config", config).out()).contains("-Xmx256m");
      assertThat(run(script, java, "node", "--config=" + config).out()).contains("-Xmx256m");
    }

    @Test
    void onlyFewCpusLimitWhatTheCompilerInlines() throws Exception {
      assertThat(node()).noneMatch(flag -> flag.contains("Inline"));
      tool("nproc", "echo 2");
      assertThat(node()).contains("-XX:MaxInlineLevel=6");
    }

    @Test
    void fewCpusOrTheUserChooseAnotherCollector() throws Exception {
      assertThat(node("SILKKV_JAVA_OPTS", "-XX:+UseG1GC")).doesNotContain("-XX:+UseZGC");
      tool("nproc", "echo 2");
      assertThat(node()).contains("-XX:+UseG1GC");
    }

    @ParameterizedTest
    @CsvSource({
      "JAVA_TOOL_OPTIONS, -XX:+UseParallelGC",
      "JDK_JAVA_OPTIONS, '-Da=b \"-XX:+UseParallelGC\"'",
      "_JAVA_OPTIONS, -XX:+UseParallelGC",
      "SILKKV_JAVA_OPTS, -XX:+AggressiveHeap",
      "JDK_JAVA_OPTIONS, '\"@HOME/my arguments\"'",
      "SILKKV_JAVA_OPTS, '\"@HOME/my arguments\"'",
      "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile=HOME/options",
      "_JAVA_OPTIONS, -XX:Flags=HOME/flags"
    })
    void aCollectorCountsWhereverTheJvmReadsIt(String variable, String options) throws Exception {
      write("my arguments", "# it's ours\n-XX:VMOptionsFile=" + dir.resolve("options"));
      write("options", "-Da=b\r\n-XX:Flags=" + dir.resolve("flags"));
      write("flags", "+UseParallelGC # for batches");
      assertThat(node(variable, options.replace("HOME", dir.toString())))
          .noneMatch(flag -> flag.matches("-XX:.*(UseZGC|G1GC|Tenuring).*"));
    }

    @ParameterizedTest
    @CsvSource(
        delimiter = '|',
        textBlock =
            """
            node | -Xmx512m | -Xms512m -XX:MaxDirectMemorySize=853m | -Xmx
            node | -Xmx1200m | -XX:MaxDirectMemorySize=656m | -Xmx
            node | -XX:MaxHeapSize=134217728 | -Xms128m -XX:G1HeapRegionSize=1m | -Xmx
            node | -XX:MaxRAMPercentage=75.0 | -XX:MaxDirectMemorySize=192m | -Xm
            node | -XX:MaxRAM=2g | -XX:+UseG1GC | -Xm
            node | -Xms1g | -Xmx1024m | -Xms
            node | -XX:InitialRAMPercentage=10 | -Xmx704m | -Xms
            node | -Xmn100m | -Xms704m | -XX:G1NewSize
            node | -XX:-AlwaysPreTouch | -Xms704m | -XX:+AlwaysPreTouch
            node | -XX:MaxDirectMemorySize=1g | -Xmx704m | -XX:MaxDirect
            node | -XX:ActiveProcessorCount=2 | -XX:MaxInlineLevel=6 | -XX:ActiveProcessorCount
            node | -XX:+UseZGC -XX:-UseZGC | -XX:+UseG1GC | -XX:+UseZGC
            node | -XX:+UnlockExperimentalVMOptions | -XX:+UnlockExperimentalVMOptions | -Xshare
            node | -Dsun.net.inetaddr.ttl=60 | -Dnetworkaddress.cache.ttl=5 | -Dsun.net.inetaddr.ttl
            node | -Dnote=-XX:+UseZGC,-Xmx1g | -XX:+UseG1GC -Xmx704m | -Xshare
            resp | -Xmx64m | -XX:+UseZGC | -Xm
            status | -Xms512m | -Xmx512m | -Xms
            status | -Xmn256m | -Xmx512m | -Xms
            status | -XX:-UseSerialGC | -Xmx256m | -XX:+UseSerialGC
            status | -XX:-TieredCompilation | -XX:+UseSerialGC | -XX:Tiered
            status | -XX:TieredStopAtLevel=4 | -XX:+UseSerialGC | -XX:Tiered
            """)
    void ourFlagsMakeRoom(String command, String options, String kept, String gone)
        throws Exception {
      Result result =
          runWith(script, command, "SILKKV_MEMORY_MIB", "2048", "JAVA_TOOL_OPTIONS", options);
      assertThat(result.out().lines())
          .contains(kept.split(" ", -1))
          .noneMatch(flag -> flag.startsWith(gone));
    }

    @Test
    void theLowestLimitOnThePathOfCgroupV2Counts() throws Exception {
      write("machine/proc/self/cgroup", "0::/pods/one");
      write("machine/proc/self/mountinfo", "1 0 0:1 / /cg rw shared:4 - cgroup2 cgroup2 rw");
      write("machine/cg/pods/one/memory.max", "max");
      write("machine/cg/pods/one/cpu.max", "max 100000");
      write("machine/cg/pods/memory.max", "2147483648");
      write("machine/cg/pods/cpu.max", "450000 100000");
      write("machine/cg/memory.max", "8589934592");
      assertThat(node()).contains("-Xmx704m", "-XX:+UseG1GC", "-XX:ActiveProcessorCount=5");
    }

    @ParameterizedTest
    @CsvSource({"/, /box/job", "/, /box", "/box, /job", "/box/job, ''"})
    void cgroupV1CountsWhereverItIsMounted(String top, String limited) throws Exception {
      write("machine/proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/box/job\n1:memory:/box/job");
      write(
          "machine/proc/self/mountinfo",
          """
          1 0 0:1 TOP /memory rw - cgroup cgroup rw,memory
          2 0 0:2 TOP /cpu rw - cgroup cgroup rw,cpu,cpuacct
          """
              .replace("TOP", top));
      write("machine/memory/memory.limit_in_bytes", "9223372036854771712");
      write("machine/cpu/cpu.cfs_quota_us", "-1");
      write("machine/cpu/cpu.cfs_period_us", "100000");
      write("machine/memory" + limited + "/memory.limit_in_bytes", "2147483648");
      write("machine/cpu" + limited + "/cpu.cfs_quota_us", "50000");
      write("machine/cpu" + limited + "/cpu.cfs_period_us", "100000");
      assertThat(node()).contains("-Xmx704m", "-XX:ActiveProcessorCount=1");
    }

    private Result gatewayWithin(long mib, String... variables) throws Exception {
      write("machine/proc/self/cgroup", "0::/");
      write("machine/proc/self/mountinfo", "1 0 0:1 / /cg rw shared:4 - cgroup2 cgroup2 rw");
      write("machine/cg/memory.max", Long.toString(mib << 20));
      return runWith(script, "resp", variables);
    }

    /** The JVM itself takes 192 MiB, and a Lua process 320. */
    @ParameterizedTest
    @CsvSource({
      "512, 213, 107, 0",
      "704, 128, 64, 1",
      "1024, 341, 171, 1",
      "1600, 512, 256, 2",
      "2240, 512, 256, 4",
      "8192, 512, 512, 4"
    })
    void aGatewayAndItsLuaProcessesFitItsLimit(int limit, int heap, int direct, int lua)
        throws Exception {
      assertThat(gatewayWithin(limit).out().lines())
          .contains(
              "-Xmx" + heap + "m",
              "-XX:MaxDirectMemorySize=" + direct + "m",
              "-Dsilkkv.lua-processes=" + lua);
    }

    @Test
    void aGatewayHeedsTheSizesOfItsUser() throws Exception {
      assertThat(gatewayWithin(2048, "SILKKV_JAVA_OPTS", "-Xmx1g").out().lines())
          .contains("-XX:MaxDirectMemorySize=512m", "-Dsilkkv.lua-processes=1");
      assertThat(gatewayWithin(2048, "JAVA_TOOL_OPTIONS", "-XX:MaxDirectMemorySize=1g").out())
          .contains("-Dsilkkv.lua-processes=1");
      assertThat(gatewayWithin(8192, "SILKKV_MEMORY_MIB", "1024").out()).contains("-Xmx341m");
      assertThat(gatewayWithin(8192, "SILKKV_MEMORY_MIB", "512", "_SILKKV_CHILD", "1").out())
          .as("the variable is for the nodes of up")
          .contains("-Xmx512m");
      assertThat(gatewayWithin(256).err()).contains("a gateway needs 384 MiB", "only 256 MiB");
    }

    @Test
    void macOsHasNoProc() throws Exception {
      Files.delete(dir.resolve("machine/proc/meminfo"));
      tool("sysctl", "echo 17179869184");
      tool("nproc", "exit 127");
      tool("getconf", "echo 8");
      assertThat(node()).contains("-Xmx7872m", "-XX:ActiveProcessorCount=8");
    }
  }

  /** Built by plain Maven. The fake Maven copies the one source into the jar. */
  @Nested
  class InACheckout {
    private static final String BUILD =
        "lib=ops/target/dist/lib; mkdir $lib; cp node/src/main/A.java $lib/silkkv-ops-1.jar";

    private Path launcher;
    private Path source;
    private Path jar;

    @BeforeEach
    void checkOut() throws IOException {
      launcher = Files.createDirectories(dir.resolve("my tree/ops/bin")).resolve("silkkv");
      Files.copy(script, launcher);
      copyParts(launcher, "checkout.bash");
      write("my tree/pom.xml", "<project/>");
      source = write("my tree/node/src/main/A.java", "one");
      jar = write("my tree/ops/target/dist/lib/silkkv-ops-1.jar", "one");
      maven("3.10.0", BUILD);
    }

    private void maven(String version, String build) throws IOException {
      tool("mvn", "[ $1 != -v ] || exec echo 'Apache Maven " + version + " (1a2b)'\n" + build);
    }

    /** Into the future, which no build catches up with. */
    private void save(String text) throws IOException {
      Files.writeString(source, text + "\n");
      long built = Files.getLastModifiedTime(jar).toMillis();
      Files.setLastModifiedTime(source, FileTime.fromMillis(built + TimeUnit.DAYS.toMillis(1)));
    }

    private String notes(String... variables) throws Exception {
      Result result = runWith(launcher, "status", variables);
      assertThat(result.exitCode()).as(result.err()).isZero();
      return result.err();
    }

    @Test
    void aChangeIsBuiltOnce() throws Exception {
      save("two");
      assertThat(notes("_SILKKV_CHILD", "1")).isEmpty();
      assertThat(notes("SILKKV_REBUILD", "no")).isEmpty();
      assertThat(notes()).contains("sources have changed");
      assertThat(jar).hasContent("two");
      assertThat(notes()).isEmpty();
    }

    @Test
    void aBuildNamesEachOfItsSteps() throws Exception {
      maven(
          "4.0.0-rc-5",
          """
          echo '[INFO] Building SilkKV engine 0.1.0      [2/8]'
          echo '[INFO] Downloading from central: a.jar'
          echo '[INFO] Downloading from central: b.jar'
          echo '[INFO] Building jar: engine.jar'
          echo '[INFO] Building SilkKV ops 0.1.0         [7/8]'
          mkdir ops/target/dist/lib; touch ops/target/dist/lib/silkkv-ops-1.jar
          """);
      save("two");
      assertThat(notes().lines().skip(1).limit(4).map(String::strip))
          .satisfiesExactly(
              line -> assertThat(line).isEqualTo("[2/8] SilkKV engine"),
              line -> assertThat(line).isEqualTo("downloading libraries"),
              line -> assertThat(line).isEqualTo("[7/8] SilkKV ops"));
    }

    @Test
    void aTouchOrATestIsNoChangeButANewSourceIs() throws Exception {
      assertThat(notes()).isEmpty();
      save("one");
      write("my tree/node/src/test/ATest.java", "");
      assertThat(notes()).isEmpty();
      write("my tree/ops/lab/src/main/B.java", "");
      assertThat(notes()).contains("sources have changed");
    }

    @Test
    void jarsStayWhileANodeRuns() throws Exception {
      save("two");
      Process node =
          new ProcessBuilder(
                  "sh",
                  "-c",
                  "echo; read x",
                  "-Dsilkkv.lib=" + jar.getParent().toRealPath(),
                  "node")
              .start();
      try {
        assertThat(node.getInputStream().read()).isEqualTo('\n');
        assertThat(notes()).contains("the old build is used", "stop them first");
        assertThat(jar).hasContent("one");
      } finally {
        node.destroy();
      }
    }

    @ParameterizedTest
    @CsvSource({"3.8.7", "3.9.11"})
    void anOlderMavenIsNotRunAndTheNeededOneIsNamed(String version) throws Exception {
      maven(version, BUILD);
      Files.delete(jar);
      Result result = runWith(launcher, "up");
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.err()).contains("Maven " + version, "3.10 or newer").hasLineCount(1);
    }

    @Test
    void mavenGetsTheLaunchersJdkIfItsOwnLacksAnUpdate() throws Exception {
      maven("3.10.3", "echo \"$JAVA_HOME\" >~/used\n" + BUILD);
      save("two");
      assertThat(notes("JAVA_HOME", fakeJdk("early", "25.0.2").toString())).contains("building");
      assertThat(dir.resolve("used")).hasContent(jdk25().toString());
    }

    @Test
    void aFailedBuildIsReportedAndKeepsTheOldOne() throws Exception {
      maven("3.10.3", "echo broken; exit 1");
      save("two");
      assertThat(runWith(launcher, "status").exitCode()).isEqualTo(70);
      assertThat(jar).hasContent("one");

      Files.delete(jar);
      Result result = runWith(launcher, "status");
      assertThat(result.exitCode()).isEqualTo(70);
      assertThat(result.err()).contains("building SilkKV, once", "broken", "the build failed");
    }
  }
}
