package io.silkkv.router.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeResolverTest {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<String> firsts = new ArrayList<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  @Test
  void eachNewConnectionBeginsWithTheNextAddressOfTheFirstFamily() throws Exception {
    List<InetAddress> addresses = new ArrayList<>();
    for (String literal : List.of("127.0.0.1", "127.0.0.2", "::1", "127.0.0.3")) {
      addresses.add(InetAddress.getByName(literal));
    }
    NodeResolver channel = new NodeResolver(new HostAddresses(host -> addresses));

    for (int i = 0; i < 4; i++) {
      NameResolver resolver = channel.newNameResolver(URI.create("dns:///kv:7400"), args());
      resolver.start(new Firsts());
      resolver.shutdown();
    }

    assertThat(firsts).containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.1");
  }

  private NameResolver.Args args() {
    return NameResolver.Args.newBuilder()
        .setDefaultPort(7400)
        .setProxyDetector(address -> null)
        .setSynchronizationContext(new SynchronizationContext((thread, failure) -> {}))
        .setServiceConfigParser(
            new NameResolver.ServiceConfigParser() {
              @Override
              public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                return NameResolver.ConfigOrError.fromConfig(config);
              }
            })
        .setOffloadExecutor(Runnable::run)
        .setScheduledExecutorService(timer)
        .build();
  }

  private final class Firsts extends NameResolver.Listener2 {
    @Override
    public void onResult(NameResolver.ResolutionResult result) {
      var first = result.getAddressesOrError().getValue().get(0).getAddresses().get(0);
      firsts.add(((InetSocketAddress) first).getAddress().getHostAddress());
    }

    @Override
    public void onError(Status error) {
      firsts.add(error.toString());
    }
  }
}
