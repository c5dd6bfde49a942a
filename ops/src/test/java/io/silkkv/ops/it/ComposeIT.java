package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image and the files of Compose, as they are shipped. It publishes the ports of compose.yaml.
 */
@Tag("system")
@Needs({Tool.CONTAINERS, Tool.COMPOSE})
class ComposeIT {
  /** Apart from a cluster that the user may have. */
  private static final String PROJECT = "silkkv-readme-it";

  private static final String SINGLE = PROJECT + "-single";

  private static final long LIMIT_MINUTES = 10;

  /** What compose writes to move about in a terminal. */
  private static final String CONTROL = "\u001B\\[[0-9;?]*[A-Za-z]";

  /** Debian's package has no sub-command of docker, but a program of its own. */
  private static final String COMPOSE =
      """
      docker() {
        if [[ "$1" == compose ]] && ! command docker compose version >/dev/null 2>&1; then
          shift
          command docker-compose "$@"
        else
          command docker "$@"
        fi
      }
      """;

  /** Calls without credentials, in plaintext and with TLS. */
  private static final String STRANGER =
      """
      silkkv kv get city/paris --endpoint 127.0.0.1:7400 --deadline 60 || codes=$?
      silkkv user add mallory --role admin --deadline 60 --cacert ca.crt || codes+=" $?"
      echo "a stranger gets $codes"
      """;

  private static final String REFUSED = "a stranger gets 77 77";

  /** The log, and the profiles without the services whose images come from a registry. */
  private static final String PROFILES =
      """
      docker compose logs n1
      docker compose --profile resp up -d --no-deps resp
      docker compose --profile monitoring run --rm --no-deps prometheus-user
      docker compose exec n1 silkkv user list --deadline 60
      until docker compose exec -T resp /opt/silkkv/bin/silkkv-ready; do sleep 1; done
      echo "keys of the gateway: $(docker compose exec -T resp sh -c 'echo /etc/silkkv/tls/*.key')."
      docker compose exec -T resp cat /etc/silkkv/tls/gateway-ca.crt > gateway-ca.crt
      printf '%s\\r\\n' 'GET a' "AUTH $(<root.token)" PING QUIT \\
        | openssl s_client -quiet -verify_return_error -CAfile gateway-ca.crt 127.0.0.1:6379 || true
      docker compose rm -sf resp
      """;

  @TempDir private Path dir;
  private String image = "";

  @BeforeEach
  void buildImage() throws Exception {
    image = Image.build();
    String _ = run("mkdir ops; cp -r '" + Checkout.file("ops/compose") + "' ops");
  }

  @AfterEach
  void removeContainers() throws Exception {
    String _ =
        run(
            "docker rm -f "
                + SINGLE
                + "; docker volume rm -f "
                + SINGLE
                + "\n"
                + "cd ops/compose; docker compose --profile resp --profile monitoring down -v");
  }

  /** Runs in a terminal, as a user does: some commands look for one. */
  private String run(String script) throws IOException, InterruptedException {
    Path file = Files.writeString(dir.resolve("script"), "set -e\n" + COMPOSE + script + "\n");
    Path out = dir.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder("script", "-qec", "bash " + file, "/dev/null")
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().put("COMPOSE_PROJECT_NAME", PROJECT);
    builder
        .environment()
        .merge(
            "PATH",
            Checkout.file("ops/target/dist/bin").toString(),
            (path, own) -> own + ":" + path);
    Process process = builder.start();
    assertThat(process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)).isTrue();
    String output = Files.readString(out);
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }

  @Test
  void theArchiveBuildsTheImageWithoutTheSources() throws Exception {
    Path installed = ReleaseArchive.unpack(dir.resolve("unpacked"));
    String script =
        """
        export SILKKV_IMAGE=silkkv-archive-it BASE_IMAGE=silkkv-base:trixie
        trap 'docker image rm $SILKKV_IMAGE' EXIT
        cd unpacked/silkkv-*/share/compose
        docker compose build n1
        docker run --rm $SILKKV_IMAGE --version
        """;

    assertThat(run(script))
        .contains(Programs.output(installed, "bash", "bin/silkkv", "--version").strip());
  }

  @Test
  void theExampleOfTheManualWorksAsWrittenAndLetsInOnlyUsers() throws Exception {
    List<String> commands = new ArrayList<>();
    List<String> printed = new ArrayList<>();
    for (String line : Manual.example("containers.md", "Compose").lines().toList()) {
      if (line.startsWith("$ ")) {
        commands.add(line.substring(2));
      } else {
        printed.add(line);
      }
    }
    assertThat(printed).hasSize(3);
    commands.add(commands.indexOf("docker compose kill n1"), STRANGER + "\n" + PROFILES);

    String output = run(String.join("\n", commands)).replaceAll(CONTROL, "");

    assertThat(output.lines().map(String::strip)).containsSubsequence(printed);
    assertThat(output)
        .contains(REFUSED, "docker compose exec -T n1 silkkv token create root")
        .containsSubsequence("-NOAUTH", "+OK", "+PONG")
        .contains("keys of the gateway: /etc/silkkv/tls/gateway.resp.key.")
        .containsPattern("prometheus +monitor");
  }

  @Test
  void oneCommandRunsASingleNodeThatLetsInOnlyUsers() throws Exception {
    String example = Manual.example("containers.md", "A single node");
    String asLogged =
        """
        rm ca.crt root.token
        docker logs my-silkkv 2>&1 | sed -n 's/^connect:   //p' > connect
        bash -e connect
        """;

    String output = run((example + STRANGER + asLogged).replace("my-silkkv", SINGLE));

    assertThat(output).contains("version 1", "48.85,2.35", REFUSED);
  }

  @Test
  void dataThatWasServedInPlaintextGetsTlsOnlyOnRequest() throws Exception {
    String steps =
        """
        start() {
          docker rm -f NAME
          docker run --name NAME -m 1280m -v NAME:/var/lib/silkkv -p 127.0.0.1:7400:7400 "$@" IMAGE
        }
        quick=(-d -e SILKKV_NODE_WARM_UP_MILLIS=0)
        start "${quick[@]}" -e SILKKV_NODE_ALLOW_NON_LOOPBACK=true
        docker exec NAME silkkv kv put --deadline 60 city/paris 48.85,2.35
        silkkv kv put --deadline 60 from outside
        start || echo "ended with $?"
        start "${quick[@]}" -e SILKKV_TLS_MODE=require
        docker exec NAME silkkv kv get --deadline 60 city/paris
        start "${quick[@]}"
        docker exec NAME silkkv kv get --deadline 60 from
        docker exec NAME cat certs/ca.crt > ca.crt
        """;

    String output = run(steps.replace("NAME", SINGLE).replace("IMAGE", image) + STRANGER);

    assertThat(output)
        .containsSubsequence(
            "SILKKV_TLS_MODE=allow", "ended with 2", "48.85,2.35", "outside", REFUSED);
  }
}
