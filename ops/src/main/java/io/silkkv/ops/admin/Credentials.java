package io.silkkv.ops.admin;

import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.tls.ClientTls;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A command's trusted CA, certificate and token. Any part turns TLS on.
 *
 * @param ca of the nodes; null for the JVM's trust store
 */
public record Credentials(
    @Nullable Path ca, @Nullable Path cert, @Nullable Path key, @Nullable UserToken token) {
  public static final Credentials PLAINTEXT = new Credentials(null, null, null, null);

  public static final String CA_VARIABLE = "SILKKV_CACERT";
  public static final String CERT_VARIABLE = "SILKKV_CERT";
  public static final String KEY_VARIABLE = "SILKKV_KEY";

  /** The PEM files that variables name. An empty variable is an unset one. */
  public static Credentials filesOf(Map<String, String> environment) {
    return new Credentials(
        path(environment.get(CA_VARIABLE)),
        path(environment.get(CERT_VARIABLE)),
        path(environment.get(KEY_VARIABLE)),
        null);
  }

  private static @Nullable Path path(@Nullable String name) {
    return name == null || name.isEmpty() ? null : UserFiles.path(name);
  }

  /** The inverse of {@link #filesOf}. It has all variables, so that it overrides inherited ones. */
  public Map<String, String> fileVariables() {
    return new TreeMap<>(
        Map.of(CA_VARIABLE, name(ca), CERT_VARIABLE, name(cert), KEY_VARIABLE, name(key)));
  }

  private static String name(@Nullable Path file) {
    return file == null ? "" : file.toString();
  }

  /** Reads the files; empty for plaintext. */
  public Optional<ClientTls> tls() {
    return equals(PLAINTEXT) ? Optional.empty() : Optional.of(ClientTls.load(ca, cert, key));
  }

  /** For gRPC channels. */
  public ChannelCredentials forChannels() {
    ChannelCredentials transport =
        tls().map(ClientTls::credentials).orElseGet(InsecureChannelCredentials::create);
    return token == null
        ? transport
        : CompositeChannelCredentials.create(transport, token.forChannels());
  }

  /** A builder of SDK clients that have these credentials. */
  public KvClientBuilder clientBuilder() {
    KvClientBuilder builder = KvClient.builder();
    if (ca != null) {
      builder.tls(ca);
    }
    if (cert != null && key != null) {
      builder.certificate(cert, key);
    }
    return token == null ? builder : token.addTo(builder);
  }

  /** Without the token. */
  @Override
  public String toString() {
    return fileVariables().toString();
  }
}
