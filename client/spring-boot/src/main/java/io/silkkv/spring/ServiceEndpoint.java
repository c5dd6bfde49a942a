package io.silkkv.spring;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The node of a {@code @ServiceConnection}. It takes the place of the properties that say where the
 * cluster is and who calls it.
 */
interface ServiceEndpoint extends ConnectionDetails {
  /** As {@code host:port}. */
  String address();
}
