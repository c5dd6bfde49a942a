package io.silkkv.raftsm.sim;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.silkkv.router.tls.Peer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The gRPC ports of a {@link World}. Messages travel as objects. */
public final class Ports {
  private final Map<String, Function<String, Port>> byMachine = new HashMap<>();
  private final Set<String> slow = new HashSet<>();
  private Function<String, Peer> callers = machine -> new Peer.Plaintext();

  /**
   * @param context makes that of a new call
   */
  record Port(
      Host host, Map<String, ServerMethodDefinition<?, ?>> methods, Supplier<Context> context) {}

  /**
   * @param contexts makes that of a new call, from the name of the machine that calls
   */
  public void listen(
      Host host, List<BindableService> services, Function<String, Context> contexts) {
    Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    services.stream()
        .flatMap(service -> service.bindService().getMethods().stream())
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    byMachine.put(host.name(), caller -> new Port(host, methods, () -> contexts.apply(caller)));
  }

  /** Nothing listens at a machine any more. */
  public void close(Host host) {
    byMachine.remove(host.name());
  }

  /** Stands in for TLS: tells servers who calls from a machine. */
  public void identify(Function<String, Peer> byName) {
    callers = byName;
  }

  /** The machines at which each file of a checkpoint takes seconds to arrive. */
  public Set<String> slow() {
    return slow;
  }

  /**
   * @param address a machine's name, with or without a port
   */
  public ManagedChannel connect(Host from, String address, ClientInterceptor... interceptors) {
    String machine = address.replaceFirst(":.*", "");
    Channel plain =
        new Channel() {
          @Override
          public <Q, R> ClientCall<Q, R> newCall(
              MethodDescriptor<Q, R> method, CallOptions options) {
            boolean crawls =
                slow.contains(from.name())
                    && method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING;
            Port port =
                byMachine.containsKey(machine) ? byMachine.get(machine).apply(from.name()) : null;
            return new SimulatedCall<>(
                from, callers.apply(from.name()), port, method, options, crawls);
          }

          @Override
          public String authority() {
            return address;
          }
        };
    Channel intercepted = ClientInterceptors.intercept(plain, interceptors);
    return new ManagedChannel() {
      @Override
      public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return intercepted.newCall(method, options);
      }

      @Override
      public String authority() {
        return address;
      }

      @Override
      public ConnectivityState getState(boolean connect) {
        return ConnectivityState.READY;
      }

      @Override
      public ManagedChannel shutdown() {
        return this;
      }

      @Override
      public ManagedChannel shutdownNow() {
        return this;
      }

      @Override
      public boolean isShutdown() {
        return false;
      }

      @Override
      public boolean isTerminated() {
        return false;
      }

      @Override
      public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
      }
    };
  }
}
