package io.silkkv.ops.admin;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.tls.BearerToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** TLS and token of a command. No option takes a secret, because {@code ps} shows arguments. */
public final class CredentialOptions {
  private static final String TOKEN = "SILKKV_TOKEN";
  private static final String TOKEN_FILE = "SILKKV_TOKEN_FILE";
  private static final int TOKEN_FILE_BYTES = 8 << 10;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Use TLS, and trust the nodes of this CA (or " + Credentials.CA_VARIABLE + ").")
  private @Nullable Path ca;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "The user's certificate (or " + Credentials.CERT_VARIABLE + ").")
  private @Nullable Path cert;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The private key of --cert (or " + Credentials.KEY_VARIABLE + ").")
  private @Nullable Path key;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with the user's token (or " + TOKEN_FILE + ", or the token in " + TOKEN + ").")
  private @Nullable Path tokenFile;

  /** A user that options name displaces the one of the environment: the two are never mixed. */
  Credentials resolve(Map<String, String> environment) {
    Credentials inherited = Credentials.filesOf(environment);
    Path trusted = ca == null ? inherited.ca() : ca;
    if (cert == null && key == null && tokenFile == null) {
      requirePair(
          Credentials.CERT_VARIABLE, inherited.cert(), Credentials.KEY_VARIABLE, inherited.key());
      return new Credentials(trusted, inherited.cert(), inherited.key(), token(environment));
    }
    requirePair("--cert", cert, "--key", key);
    return new Credentials(
        trusted, cert, key, tokenFile == null ? null : read("--token-file", tokenFile));
  }

  private static void requirePair(
      String certName, @Nullable Path cert, String keyName, @Nullable Path key) {
    if ((cert == null) != (key == null)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          certName
              + " and "
              + keyName
              + " name a TLS certificate and its private key; give both or neither");
    }
  }

  private static @Nullable UserToken token(Map<String, String> environment) {
    String token = environment.getOrDefault(TOKEN, "");
    String file = environment.getOrDefault(TOKEN_FILE, "");
    if (token.isEmpty()) {
      return file.isEmpty() ? null : read(TOKEN_FILE, UserFiles.path(file));
    }
    if (!file.isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, TOKEN + " and " + TOKEN_FILE + " are both set; unset one");
    }
    return new UserToken(checked(TOKEN, token), null);
  }

  /** Messages leave the path out: it may be a token that was given in its place. */
  private static UserToken read(String source, Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(TOKEN_FILE_BYTES), StandardCharsets.UTF_8);
      return new UserToken(checked(source, text), file);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          source + " cannot be read: " + UserFiles.reason(e) + "; name a file that holds the token",
          e);
    }
  }

  private static String checked(String source, String token) {
    try {
      BearerToken _ = BearerToken.of(token);
      return token.strip();
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, source + " holds no token: " + e.getMessage(), e);
    }
  }
}
