package io.silkkv.node.serve.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.silkkv.router.names.Addressee;
import java.util.Objects;

/**
 * The headers of a call that one node passes on to another. It is only for the audit log, and
 * grants nothing. What does not apply is empty.
 *
 * @param target at the relay: the node that the call is for
 * @param relay at the target: the node that has passed the call on
 * @param from at the target: the address from which the relay got the call
 * @param user at the target: the user whom the relay has checked
 */
record RelayHeaders(String target, String relay, String from, String user) {
  static final RelayHeaders NONE = new RelayHeaders("", "", "", "");

  private static final Metadata.Key<byte[]> RELAY = key("silkkv-relayed-by-bin");
  private static final Metadata.Key<byte[]> FROM = key("silkkv-relayed-from-bin");
  private static final Metadata.Key<byte[]> USER = key("silkkv-relayed-user-bin");

  static RelayHeaders of(MethodDescriptor<?, ?> method, Metadata headers) {
    return new RelayHeaders(
        Objects.requireNonNullElse(Addressee.relayTarget(method, headers), ""),
        text(headers, RELAY),
        text(headers, FROM),
        text(headers, USER));
  }

  /** For the call from the relay to the target. */
  static Metadata headers(String relay, String from, String user) {
    Metadata headers = new Metadata();
    headers.put(RELAY, relay.getBytes(UTF_8));
    headers.put(FROM, from.getBytes(UTF_8));
    headers.put(USER, user.getBytes(UTF_8));
    return headers;
  }

  /** Without what only a node may say. */
  RelayHeaders ofClient() {
    return new RelayHeaders(target, "", "", "");
  }

  private static Metadata.Key<byte[]> key(String name) {
    return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
  }

  private static String text(Metadata headers, Metadata.Key<byte[]> key) {
    byte[] value = headers.get(key);
    return value == null ? "" : new String(value, UTF_8);
  }
}
