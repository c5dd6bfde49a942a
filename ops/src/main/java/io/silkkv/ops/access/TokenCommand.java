package io.silkkv.ops.access;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.CreateTokenResponse;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code silkkv token}: manages the tokens of users. */
@Command(
    name = "token",
    description = "Manages the tokens of users.",
    mixinStandardHelpOptions = true)
public final class TokenCommand {
  private static final Duration MAX_TTL = Duration.ofDays(3650);

  private final Console console;

  public TokenCommand(Console console) {
    this.console = console;
  }

  @Command(
      name = "create",
      description = "Makes a token and prints it, once: the cluster keeps only its hash.",
      mixinStandardHelpOptions = true)
  void create(
      @Mixin ChangeOptions cluster,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description =
                  "How long it is valid, such as 90s, 30m, 12h or 90d (default: until revoked).")
          @Nullable String ttl,
      @Option(
              names = "--out",
              paramLabel = "FILE",
              description = "Write it to this new file, which only you can read.")
          @Nullable Path file,
      @Parameters(paramLabel = "USER") String user) {
    int seconds = ttl == null ? 0 : seconds(ttl);
    Supplier<String> create =
        () -> {
          CreateTokenResponse made =
              cluster.ask(console, access -> access.createToken(user, seconds));
          console.err().println("created token " + made.getId() + " for user " + user);
          return made.getToken();
        };
    if (file == null || UserFiles.isDash(file)) {
      console.out().println(create.get());
    } else {
      save(file, create);
    }
  }

  /** The file comes first, so that a wrong path leaves no token behind. */
  private static void save(Path file, Supplier<String> token) {
    try {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      try {
        Files.writeString(file, token.get() + "\n");
      } catch (OpsException e) {
        Files.delete(file);
        throw e;
      }
    } catch (FileAlreadyExistsException e) {
      throw new OpsException(ExitCode.BAD_INPUT, "--out " + file + " exists; name a new file", e);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--out " + file + " cannot be written: " + UserFiles.reason(e), e);
    }
  }

  private static int seconds(String ttl) {
    long seconds = Units.duration(ttl, TimeUnit.SECONDS).orElse(0);
    if (seconds > 0 && seconds <= MAX_TTL.toSeconds()) {
      return (int) seconds;
    }
    throw new OpsException(
        ExitCode.BAD_INPUT,
        "--ttl is '" + ttl + "', but must be from 1s to 3650d, with a unit of s, m, h or d");
  }

  @Command(
      name = "revoke",
      description = "Revokes a token, also on open connections.",
      mixinStandardHelpOptions = true)
  void revoke(
      @Mixin ChangeOptions cluster,
      @Parameters(
              paramLabel = "ID",
              description = "From 'silkkv token list'; a token is silkkv_ID_SECRET.")
          String id) {
    var change = ChangeRulesRequest.newBuilder().setRevokeToken(id);
    cluster.change(console, change, "revoked token " + id);
  }

  @Command(
      name = "list",
      description = "Lists tokens, without their secrets.",
      mixinStandardHelpOptions = true)
  void list(@Mixin ConnectionOptions cluster) {
    Table table = new Table("ID", "USER", "CREATED", "EXPIRES");
    new TreeMap<>(AccessCalls.ask(cluster, AccessClient::rules).getTokensMap())
        .forEach((id, token) ->
            table.row(
                id,
                token.getUser(),
                time(token.getCreatedUnixMillis()),
                time(token.getExpiresUnixMillis())));
    console.out().print(table);
  }

  private static String time(long unixMillis) {
    return unixMillis == 0 ? "never" : Instant.ofEpochSecond(unixMillis / 1000).toString();
  }
}
