package io.silkkv.spring;

import io.silkkv.client.KvClientBuilder;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The test kit's node or cluster behind a {@code @ServiceConnection}. It replaces the properties
 * for endpoints, cluster id, TLS and tokens.
 */
interface ServiceEndpoint extends ConnectionDetails {
  /** Sets the endpoints and the credentials. */
  void applyTo(KvClientBuilder builder);
}
