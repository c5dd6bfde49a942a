package io.silkkv.spring;

import io.silkkv.client.KvClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The properties of the client. IDEs show the texts of the parameters as they stand.
 *
 * @param endpoints Nodes to ask for the shard map, as host:port. The default is 127.0.0.1:7400.
 * @param endpoint Another name for endpoints, as in the variable SILKKV_ENDPOINT. It applies only
 *     if endpoints is not set.
 * @param endpointsOnly Whether to connect to the endpoints only, and never to an address from the
 *     shard map.
 * @param clusterId Id of the cluster that the endpoints must belong to, as silkkv status shows it.
 *     The default is the variable SILKKV_EXPECTED_CLUSTER_ID.
 * @param deadline Limit for a call with its retries. The client's default is 5s.
 * @param token Bearer token. Implies TLS.
 * @param tokenFile File with the bearer token, which may change. Implies TLS.
 */
@ConfigurationProperties("silkkv")
record SilkKvProperties(
    @Nullable List<String> endpoints,
    @Nullable List<String> endpoint,
    @DefaultValue("false") boolean endpointsOnly,
    @Nullable String clusterId,
    @Nullable Duration deadline,
    @Nullable String token,
    @Nullable Path tokenFile,
    @DefaultValue Tls tls,
    @DefaultValue Health health,
    @DefaultValue Locks locks) {

  /**
   * Encryption.
   *
   * @param enabled Whether to use TLS. By default it is on with a TLS file or a token.
   * @param ca PEM file with the CAs to trust, instead of those of the JVM. The default is the
   *     variable SILKKV_CACERT.
   * @param cert PEM file with the client's certificate. The default is the variable SILKKV_CERT.
   * @param key PEM file with the key of that certificate. The default is the variable SILKKV_KEY.
   */
  record Tls(
      @Nullable Boolean enabled, @Nullable Path ca, @Nullable Path cert, @Nullable Path key) {}

  /**
   * The health check.
   *
   * @param key Key that the health check reads. It need not exist.
   * @param deadline Limit for that read.
   */
  record Health(@DefaultValue("health") String key, @DefaultValue("2s") Duration deadline) {}

  /**
   * The locks of Spring Integration and of ShedLock.
   *
   * @param enabled Whether to add a LockRegistry and a LockProvider where there is none.
   * @param preferred Whether to add them ahead of starters that Spring Boot orders after this one.
   * @param prefix Start of the keys of Spring Integration's locks.
   * @param ttl How long such a lock outlasts an instance that has died.
   * @param jobPrefix Start of the keys of ShedLock's locks.
   */
  record Locks(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("false") boolean preferred,
      @DefaultValue("locks/") String prefix,
      @DefaultValue("15s") Duration ttl,
      @DefaultValue("shedlock/") String jobPrefix) {}

  List<String> addresses() {
    if (endpoints != null) {
      return endpoints;
    }
    return endpoint == null || endpoint.isEmpty() ? List.of("127.0.0.1:7400") : endpoint;
  }

  /**
   * The names under {@code silkkv} that no property has. Variables are left out: nodes have many.
   */
  static List<String> unknownIn(Environment environment) {
    BindHandler strict =
        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
    try {
      Binder.get(environment).bind("silkkv", Bindable.of(SilkKvProperties.class), strict);
    } catch (BindException e) {
      // Any other cause is a value that only the application's own converters can read.
      if (e.getCause() instanceof UnboundConfigurationPropertiesException unbound) {
        return unbound.getUnboundProperties().stream()
            .map(property -> property.getName().toString())
            .toList();
      }
    }
    return List.of();
  }

  /**
   * @param service null without a service connection
   */
  void applyTo(
      KvClientBuilder builder, @Nullable ServiceEndpoint service, Environment environment) {
    if (deadline != null) {
      builder.deadline(deadline);
    }
    if (service == null) {
      applyConnection(builder, environment);
    } else {
      service.applyTo(builder);
    }
  }

  private void applyConnection(KvClientBuilder builder, Environment environment) {
    if (addresses().isEmpty()) {
      throw invalid("endpoints", "", "Name at least one node, as host:port.");
    }
    builder.endpoints(addresses()).endpointsOnly(endpointsOnly);
    applyClusterId(builder, environment);
    if (!Boolean.FALSE.equals(tls.enabled())) {
      applyTls(builder, environment);
      applyToken(builder);
    } else if (StringUtils.hasText(token) || tokenFile != null) {
      throw invalid("tls.enabled", false, "A token needs TLS. Remove it, or turn TLS on.");
    }
  }

  private void applyClusterId(KvClientBuilder builder, Environment environment) {
    String expected =
        StringUtils.hasText(clusterId)
            ? clusterId
            : environment.getProperty("SILKKV_EXPECTED_CLUSTER_ID", "");
    if (!expected.isEmpty()) {
      try {
        builder.clusterId(expected.strip());
      } catch (IllegalArgumentException e) {
        throw invalid("cluster-id", expected, "Give the UUID that `silkkv status` shows.");
      }
    }
  }

  private void applyTls(KvClientBuilder builder, Environment environment) {
    Path ca = tls.ca() != null ? tls.ca() : fileIn(environment, "SILKKV_CACERT");
    if (ca != null) {
      builder.tls(ca);
    } else if (tls.enabled() != null) {
      builder.tls();
    }
    if (tls.cert() != null && tls.key() != null) {
      builder.certificate(tls.cert(), tls.key());
    } else if (tls.cert() != null) {
      throw invalid("tls.cert", tls.cert(), "Set silkkv.tls.key too.");
    } else if (tls.key() != null) {
      throw invalid("tls.key", tls.key(), "Set silkkv.tls.cert too.");
    } else if (!hasOwnToken(environment)) {
      applyCertificateVariables(builder, environment);
    }
  }

  /** As on the command line, a configured user is never mixed with that of the variables. */
  private boolean hasOwnToken(Environment environment) {
    return (StringUtils.hasText(token) && !token.equals(environment.getProperty("SILKKV_TOKEN")))
        || (tokenFile != null && fileIn(environment, "SILKKV_TOKEN_FILE") == null);
  }

  private static void applyCertificateVariables(KvClientBuilder builder, Environment environment) {
    Path cert = fileIn(environment, "SILKKV_CERT");
    Path key = fileIn(environment, "SILKKV_KEY");
    if (cert != null && key != null) {
      builder.certificate(cert, key);
    } else if (cert != null) {
      throw new InvalidConfigurationPropertyValueException(
          "SILKKV_CERT", cert, "Set SILKKV_KEY too.");
    } else if (key != null) {
      throw new InvalidConfigurationPropertyValueException(
          "SILKKV_KEY", key, "Set SILKKV_CERT too.");
    }
  }

  private static @Nullable Path fileIn(Environment environment, String variable) {
    String file = environment.getProperty(variable, "");
    return file.isEmpty() ? null : Path.of(file);
  }

  private void applyToken(KvClientBuilder builder) {
    if (StringUtils.hasText(token)) {
      if (tokenFile != null) {
        throw invalid("token-file", tokenFile, "silkkv.token is set too. Remove one of them.");
      }
      builder.token(token);
    } else if (tokenFile != null) {
      builder.tokenFile(tokenFile);
    }
  }

  private static RuntimeException invalid(String name, Object value, String remedy) {
    return new InvalidConfigurationPropertyValueException("silkkv." + name, value, remedy);
  }

  /** Without the token. */
  @Override
  public String toString() {
    return "SilkKvProperties" + addresses();
  }
}
