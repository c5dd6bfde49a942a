package io.silkkv.router.tls;

import io.grpc.Attributes;
import java.util.Objects;

/** Who is at the other end of an accepted connection. Settled once, before its first call. */
public sealed interface Peer {
  /** Among the attributes of a server call, unless TLS is off. */
  Attributes.Key<Peer> KEY = Attributes.Key.create("silkkv.peer");

  static Peer of(Attributes call) {
    return Objects.requireNonNullElseGet(call.get(KEY), Plaintext::new);
  }

  /** Has a certificate from the CA of nodes; the name is its CN. */
  record Node(String name) implements Peer {}

  /** Has a certificate from the CA of clients; the name is its CN, or empty. */
  record Client(String name) implements Peer {}

  /** Uses TLS without a certificate, where that is allowed. */
  record Anonymous() implements Peer {}

  /** Uses no TLS, where that is allowed. */
  record Plaintext() implements Peer {}

  /** Gets nothing but the reason. */
  record Refused(String reason) implements Peer {}
}
