package io.silkkv.node.serve.access;

import io.silkkv.router.tls.Peer;
import io.silkkv.v1.ErrorDetail;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Decides who may see an HTTP route. */
@FunctionalInterface
public interface HttpGate {
  /**
   * What a request may see.
   *
   * @param refusal why it may see nothing; null to serve it
   * @param withKeys whether the answer may hold keys
   */
  record Verdict(@Nullable ErrorDetail refusal, boolean withKeys) {}

  /** Checks a request by its credentials. */
  Verdict check(String route, Peer peer, @Nullable String authorization, SocketAddress remote);
}
