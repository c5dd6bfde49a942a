package io.silkkv.router.tls;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Sends {@code authorization: Bearer TOKEN} with each gRPC call. Thread-safe. */
public final class BearerToken extends CallCredentials {
  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern FORM = Pattern.compile("\\p{Graph}{1,4096}");
  private static final String RULE = "a token is one word of 1 to 4096 ASCII characters";

  private final Supplier<String> token;

  private BearerToken(Supplier<String> token) {
    this.token = token;
  }

  /** A fixed token. White space around it is dropped. */
  public static BearerToken of(String token) {
    if (!FORM.matcher(token.strip()).matches()) {
      throw new IllegalArgumentException(RULE);
    }
    return new BearerToken(token::strip);
  }

  /**
   * The token in a file, which is read again for each gRPC call. A stream is one call.
   *
   * @throws CredentialFileException when the file holds no token
   */
  public static BearerToken inFile(Path file) {
    return new BearerToken(new Reloading<>(List.of(file), () -> read(file))::latest);
  }

  private static String read(Path file) {
    String token = Reloading.read(file).strip();
    if (!FORM.matcher(token).matches()) {
      throw new CredentialFileException(file, "expected a token and nothing else; " + RULE);
    }
    return token;
  }

  /** The value of the header. */
  public String authorization() {
    return "Bearer " + token.get();
  }

  @Override
  public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
    Metadata headers = new Metadata();
    headers.put(HEADER, authorization());
    call.apply(headers);
  }
}
