package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.resp.RespServer;
import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The gateway and a real redis-server get the same commands, and must give the same replies. */
@Tag("system")
@Needs(Tool.REDIS)
class RedisComparisonIT {
  private static final int CONNECTIONS = 50;
  private static final int PIPELINES = 10;
  private static final int PIPELINE = 200;
  private static final long TOLERANCE_SECONDS = 300;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  @SuppressForbidden(reason = "both servers judge absolute times by the wall clock")
  void aHundredThousandRandomCommandsInEachProtocol(@TempDir Path dir) throws Exception {
    int redisPort = TestPorts.inARow(1);
    Process redis =
        new ProcessBuilder(
                "redis-server",
                "--bind",
                "127.0.0.1",
                "--port",
                Integer.toString(redisPort),
                "--save",
                "",
                "--hash-max-listpack-value",
                "10000")
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("redis.log").toFile())
            .start();
    try (OneNode node = OneNode.start(dir);
        RespServer gateway = node.gateway().start()) {
      await().ignoreExceptions().untilAsserted(() -> new Wire(redisPort).close());
      long now = Instant.now().getEpochSecond();
      Together.forEach(
          IntStream.range(0, 2 * CONNECTIONS).boxed().toList(),
          connection -> {
            var commands =
                new RandomCommands(
                    new SplittableRandom(seeded.seed() + connection), connection, now);
            try (var ours = new Wire(gateway.address().getPort());
                var theirs = new Wire(redisPort)) {
              compare(ours, theirs, Integer.toString(2 + connection % 2), commands);
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          });
    } finally {
      redis.destroyForcibly().waitFor();
    }
  }

  private static void compare(Wire ours, Wire theirs, String protocol, RandomCommands source)
      throws IOException {
    assertThat(ours.call("hello", protocol)).isInstanceOf(List.class);
    assertThat(theirs.call("hello", protocol)).isInstanceOf(List.class);
    for (int round = 0; round < PIPELINES; round++) {
      List<List<String>> commands = Stream.generate(source::next).limit(PIPELINE).toList();
      List<Object> expected = theirs.pipeline(commands);
      List<Object> actual = ours.pipeline(commands);
      for (int i = 0; i < PIPELINE; i++) {
        if (!agree(
            commands.get(i).get(0).toLowerCase(Locale.ROOT), actual.get(i), expected.get(i))) {
          throw new AssertionError(
              "RESP"
                  + protocol
                  + ": "
                  + commands.get(i)
                  + " gave "
                  + actual.get(i)
                  + " instead of "
                  + expected.get(i)
                  + ", after "
                  + commands.subList(Math.max(0, i - 20), i));
        }
      }
    }
  }

  private static boolean agree(String command, Object actual, Object expected) {
    if (actual.equals(expected)) {
      return true;
    } else if (command.equals("keys")
        && actual instanceof List<?> ours
        && expected instanceof List<?> theirs) {
      return ours.size() == theirs.size() && ours.containsAll(theirs);
    } else if (command.matches("p?(ttl|expiretime)")
        && (actual + " " + expected).matches(":\\d+ :\\d+")) {
      long apart = Math.abs(number(actual) - number(expected));
      return apart < TOLERANCE_SECONDS * (command.startsWith("p") ? 1000 : 1);
    }
    return false;
  }

  private static long number(Object reply) {
    return Long.parseLong(reply.toString().substring(1));
  }
}
