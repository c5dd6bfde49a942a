package io.silkkv.ops.admin;

import io.silkkv.client.KvClientBuilder;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.CredentialFileException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The token of a command. All its clients follow the file, so the command can outlast the token.
 *
 * @param initial the token at the command's start
 * @param file where it came from; null for a variable
 */
public record UserToken(String initial, @Nullable Path file) {
  BearerToken forChannels() {
    return use(BearerToken::inFile, BearerToken::of);
  }

  KvClientBuilder addTo(KvClientBuilder builder) {
    return use(builder::tokenFile, builder::token);
  }

  private <T> T use(Function<Path, T> following, Function<String, T> fixed) {
    try {
      return file == null ? fixed.apply(initial) : following.apply(file);
    } catch (CredentialFileException unreadable) {
      // A pipe can be read only once, and a file may have been removed since the start.
      return fixed.apply(initial);
    }
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "a token";
  }
}
