package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.CertificateKind;
import io.silkkv.ops.certs.Subject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node of {@code up --tls} with files from openssl, as the command line and other tools see it.
 */
@Tag("system")
@Needs({Tool.CURL, Tool.GRPCURL})
class TlsIT {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Subject ALICE = Subject.client("alice");

  @TempDir private static Path dir;
  private static int port;
  private static Process up;
  private static CertificateDirectory certs;

  private record Result(int exitCode, String text) {}

  @BeforeAll
  static void start() throws Exception {
    port = TestPorts.inARow(10);
    Path files = Files.createDirectory(dir.resolve("certs"));
    shell(Manual.example("tls.md", "Use your own CA"));
    String byOpenssl = Files.readString(files.resolve("node.n1.crt"));
    up =
        TestCluster.launcher()
            .command(List.of("up", "--tls", "--nodes=1", "--dir=" + dir, "--base-port=" + port))
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("out").toFile())
            .start();

    certs = new CertificateDirectory(files, Clock.systemUTC());
    certs.issue(ALICE, DAY);
    CertificateDirectory past =
        new CertificateDirectory(files, Clock.offset(Clock.systemUTC(), DAY.multipliedBy(-2)));
    past.issue(Subject.client("old"), DAY);
    past.issue(Subject.node("old", List.of()), DAY);
    new CertificateDirectory(files.resolve("other"), Clock.systemUTC())
        .provide(List.of(Subject.node("n1", List.of())));

    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> !up.isAlive() || Files.readString(dir.resolve("out")).contains("Ctrl-C"));
    assertThat(dir.resolve("out"))
        .content()
        .contains("https://", "export SILKKV_CACERT=" + certs.ca(CertificateKind.NODE));
    assertThat(files.resolve("node.n1.crt")).hasContent(byOpenssl);
    for (String line :
        List.of(
            "role add cities",
            "role grant cities readwrite city/",
            "user add alice --role cities",
            "token create alice --out ./token")) {
      succeeds(certs.credentials(CertificateDirectory.ROOT).fileVariables(), line);
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    if (up != null) {
      up.destroy();
      assertThat(up.waitFor()).isZero();
    }
  }

  /** In the directory of the certificates, with the node's ports for those of the manual. */
  private static String shell(String script) throws IOException, InterruptedException {
    for (int i = 0; i < 3; i++) {
      script = script.replaceAll("\\b740" + i + "\\b", String.valueOf(port + i));
    }
    return Programs.output(
        dir.resolve("certs"), "env", "no_proxy=127.0.0.1", "bash", "-ec", "exec 2>&1\n" + script);
  }

  private static Result silkkv(Map<String, String> environment, String line) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
    String endpoint = line.contains("--endpoint") ? "" : " --endpoint 127.0.0.1:" + port;
    String deadline = line.contains("--deadline") ? "" : " --deadline 30";
    String[] arguments =
        Stream.of((line + endpoint + deadline).split(" +", -1))
            .map(word -> word.replace("./", dir + "/certs/"))
            .toArray(String[]::new);
    int exitCode =
        OpsMain.run(new Console(out, out, false, System::nanoTime, environment), arguments);
    return new Result(exitCode, text.toString(StandardCharsets.UTF_8));
  }

  private static String succeeds(Map<String, String> environment, String line) {
    Result result = silkkv(environment, line);
    assertThat(result.exitCode()).as("%s: %s", line, result.text()).isZero();
    return result.text();
  }

  private static void isRefused(Map<String, String> environment, String line, String reason) {
    Result result = silkkv(environment, line);
    assertThat(result.text()).as(line).containsPattern(reason);
    assertThat(result.exitCode()).as("%s: %s", line, result.text()).isEqualTo(ExitCode.DENIED);
  }

  @Test
  void aCertificateAndATokenEachGiveThePermissionsOfTheirUser() throws Exception {
    succeeds(certs.credentials(ALICE).fileVariables(), "kv put city/paris 48.85");
    assertThat(succeeds(Map.of(), "kv get city/paris --cacert ./ca.crt --token-file ./token"))
        .isEqualTo("48.85\n");
    assertThat(shell("! grep -rlFf token ../n1 ../out")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv put a b",
        "kv scan",
        "digest",
        "load ./rows.tsv",
        "status",
        "events",
        "options",
        "drain n1 --undo",
        "user list"
      })
  void commandsWorkWithTheRightAndNameItWhenItIsMissing(String line) throws IOException {
    Files.writeString(dir.resolve("certs/rows.tsv"), "a\tb\n");
    isRefused(certs.credentials(ALICE).fileVariables(), line, "alice.*(read|write|monitor|admin)");
    succeeds(certs.credentials(CertificateDirectory.ROOT).fileVariables(), line);
  }

  @ParameterizedTest
  @CsvSource({
    "'', requires TLS",
    "--cacert ./ca.crt, certificate.*token",
    "--cacert ./other/ca.crt, node's certificate.*unknown CA",
    "--cacert ./ca.crt --cert ./other/client.root.crt --key ./other/client.root.key, root.*unknown CA",
    "--cacert ./ca.crt --cert ./client.old.crt --key ./client.old.key, expired at",
  })
  void wrongCredentialsAreRefusedWithTheReason(String options, String reason) {
    isRefused(Map.of(), "kv get a " + options, reason);
    isRefused(Map.of(), "status " + options, reason);
  }

  @Test
  void endpointsThatAreDownDoNotHideARefusal() {
    String endpoints =
        "127.0.0.1:" + port + ",127.0.0.1:" + (port + 3) + ",127.0.0.1:" + (port + 4);
    TestCluster.within(Duration.ofSeconds(30))
        .untilAsserted(() ->
            isRefused(Map.of(), "kv get a --deadline 0.5 --endpoint " + endpoints, "requires TLS"));
  }

  @Test
  void aNodeIsRefusedUnderANameThatItsCertificateLacks() {
    isRefused(
        Map.of(), "status --cacert ./ca.crt --endpoint localhost:" + port, "matching localhost");
  }

  @Test
  void grpcurlCurlAndTheHealthCheckWork() throws Exception {
    assertThat(shell(Manual.example("tls.md", "Clients")))
        .contains("\"n1\"", "silkkv_tls_expiry_timestamp_seconds");
    assertThat(
            shell(
                "grpcurl -cacert ca.crt -H \"authorization: Bearer $(cat token)\" 127.0.0.1:7400 silkkv.v1.Admin/GetShardMap"))
        .contains("\"n1\"");
    Programs.output(
        dir, Checkout.file("ops/bin/silkkv-ready").toString(), String.valueOf(port + 2));
  }

  @ParameterizedTest
  @CsvSource({
    ", 401, certificate.*token",
    "other/client.root, 401, unknown CA",
    "client.old, 401, expired at",
    "client.alice, 403, monitor"
  })
  void grpcurlAndCurlHearTheReason(String holder, String status, String reason) throws Exception {
    assertThat(
            shell("curl -sS -w '%{http_code}' " + files(holder) + " https://127.0.0.1:7402/status"))
        .containsPattern(reason)
        .endsWith(status);
    assertThat(
            shell("! grpcurl " + files(holder) + " 127.0.0.1:7400 silkkv.v1.Admin/GetNodeStatus"))
        .containsPattern(reason);
  }

  @ParameterizedTest
  @CsvSource({
    ", no certificate",
    "client.root, is a client's",
    "other/node.n1, unknown CA",
    "node.old, expired at"
  })
  void theRaftPortTakesNodesOnlyAndLogsWhy(String holder, String reason) throws Exception {
    shell("curl -sS --http2 " + files("node.n1") + " https://127.0.0.1:7401");
    shell("! curl -sS --http2 " + files(holder) + " https://127.0.0.1:7401");
    TestCluster.within(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(dir.resolve("n1/log/node.log"))
                .content()
                .containsPattern("Refused raft .*" + reason));
  }

  private static String files(String holder) {
    return "--cacert ca.crt"
        + (holder == null ? "" : " --cert " + holder + ".crt --key " + holder + ".key");
  }
}
