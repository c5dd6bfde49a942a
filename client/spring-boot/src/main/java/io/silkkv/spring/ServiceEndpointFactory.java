package io.silkkv.spring;

import io.silkkv.client.KvClientBuilder;
import io.silkkv.testkit.SilkKvContainer;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/**
 * Serves {@code @ServiceConnection} on a {@link SilkKvContainer}. Spring Boot finds it in {@code
 * spring.factories}, and leaves it out while its Testcontainers module or the test kit is missing.
 */
final class ServiceEndpointFactory
    extends ContainerConnectionDetailsFactory<SilkKvContainer, ServiceEndpoint> {
  ServiceEndpointFactory() {
    super(ANY_CONNECTION_NAME, "io.silkkv.testkit.SilkKvContainer");
  }

  @Override
  protected ServiceEndpoint getContainerConnectionDetails(
      ContainerConnectionSource<SilkKvContainer> source) {
    return new OfContainer(source);
  }

  private static final class OfContainer extends ContainerConnectionDetails<SilkKvContainer>
      implements ServiceEndpoint {
    OfContainer(ContainerConnectionSource<SilkKvContainer> source) {
      super(source);
    }

    @Override
    public void applyTo(KvClientBuilder builder) {
      // The address that a container advertises may be that of another node on this machine.
      builder.endpoint(getContainer().endpoint()).endpointsOnly(true);
    }
  }
}
