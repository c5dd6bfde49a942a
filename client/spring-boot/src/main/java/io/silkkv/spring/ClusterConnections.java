package io.silkkv.spring;

import io.silkkv.testkit.cluster.FaultyCluster;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Serves {@code @ServiceConnection} on a bean that is a {@link FaultyCluster}. Spring Boot asks its
 * factories only about single containers, and ignores the annotation on other beans.
 */
final class ClusterConnections implements ImportBeanDefinitionRegistrar {
  private final ListableBeanFactory beans;

  ClusterConnections(BeanFactory beans) {
    this.beans = (ListableBeanFactory) beans;
  }

  @Override
  public void registerBeanDefinitions(AnnotationMetadata source, BeanDefinitionRegistry registry) {
    for (String name : beans.getBeanNamesForType(FaultyCluster.class, true, false)) {
      if (beans.findAnnotationOnBean(name, ServiceConnection.class, false) != null) {
        registry.registerBeanDefinition(
            name + "SilkKvEndpoint",
            new RootBeanDefinition(ServiceEndpoint.class, () -> start(name)));
      }
    }
  }

  /** Spring closes the cluster with the context, as it does every {@link AutoCloseable} bean. */
  private ServiceEndpoint start(String name) {
    FaultyCluster cluster = beans.getBean(name, FaultyCluster.class);
    cluster.start();
    return cluster::applyTo;
  }
}
