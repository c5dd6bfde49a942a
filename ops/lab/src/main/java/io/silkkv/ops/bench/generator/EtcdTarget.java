package io.silkkv.ops.bench.generator;

import com.google.common.util.concurrent.Futures;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.op.Op;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.system.PlainChannels;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * etcd through jetcd, with a client for each member. {@link EtcdRoutes} prefers the leader: that
 * spares etcd the step from a follower, as SilkKV's and RheaKV's clients spare it to theirs.
 */
final class EtcdTarget implements ClusterTarget {
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(1);
  private static final long TICK_MILLIS = 20;

  /** The end of the key space in etcd's range requests. */
  private static final ByteSequence NO_END = ByteSequence.from(new byte[] {0});

  private final List<String> endpoints;
  private final PeerRetries retries = PeerRetries.inRealTime();
  private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
  private final Runnable writeRepeated;
  private final List<Client> clients;
  private final EtcdRoutes routes;

  /** Has the channels for probes. jetcd would open a connection for each. */
  private final PlainChannels probes;

  /**
   * @param writeRepeated runs before a put is sent again, which etcd may then apply twice
   */
  EtcdTarget(List<String> endpoints, LongSupplier nanoClock, Runnable writeRepeated)
      throws InterruptedException {
    this.endpoints = List.copyOf(endpoints);
    this.writeRepeated = writeRepeated;
    this.probes = new PlainChannels(Credentials.PLAINTEXT);
    int leader = endpoints.indexOf(ClusterTarget.awaitLeader(this::leader, nanoClock));
    this.clients = endpoints.stream().map(EtcdTarget::connect).toList();
    this.routes = new EtcdRoutes(endpoints.size(), leader, this::status, nanoClock);
    var _ = ticker.scheduleWithFixedDelay(routes::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static Client connect(String endpoint) {
    Client client =
        Client.builder()
            .endpoints("http://" + endpoint)
            .waitForReady(false)
            // Its own retries pause for half a second.
            .retryMaxAttempts(0)
            .interceptor(new AttemptDeadline())
            .build();
    // Or the first change of leader would pay for the connection.
    var _ = client.getKVClient().get(NO_END);
    return client;
  }

  /**
   * jetcd sets no deadline, so abandoned attempts would pile up in the client and in the member.
   */
  private static final class AttemptDeadline implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return next.newCall(
          method,
          options.withDeadlineAfter(PeerRetries.DEADLINE.toMillis(), TimeUnit.MILLISECONDS));
    }
  }

  @Override
  public Optional<String> leader() {
    return IntStream.range(0, endpoints.size())
        .filter(i -> status(i).handle((status, down) -> down == null && status.leads()).join())
        .mapToObj(endpoints::get)
        .findFirst();
  }

  private CompletableFuture<EtcdRoutes.Status> status(int member) {
    var reply =
        MaintenanceGrpc.newFutureStub(probes.channel(endpoints.get(member)))
            .withDeadlineAfter(STATUS_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
            .status(StatusRequest.getDefaultInstance());
    return CompletableFuture.supplyAsync(
            () -> Futures.getUnchecked(reply),
            whenDone -> reply.addListener(whenDone, Runnable::run))
        .thenApply(status ->
            new EtcdRoutes.Status(
                status.getRaftTerm(), status.getLeader() == status.getHeader().getMemberId()));
  }

  private <T extends Response> CompletableFuture<T> call(
      Function<KV, CompletableFuture<T>> request) {
    CompletableFuture<T> result =
        retries.call(() -> routes.send(member -> request.apply(clients.get(member).getKVClient())));
    var _ = result.thenAccept(reply -> routes.sawTerm(reply.getHeader().getRaftTerm()));
    return result;
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return write(kv -> kv.put(ByteSequence.from(key), ByteSequence.from(value)));
  }

  @Override
  public CompletableFuture<Void> putAll(List<Put> puts) {
    Op[] all = puts.stream().map(put -> EtcdFill.op(put.key(), put.value())).toArray(Op[]::new);
    return write(kv -> kv.txn().Then(all).commit());
  }

  private <T extends Response> CompletableFuture<Void> write(
      Function<KV, CompletableFuture<T>> request) {
    AtomicBoolean sent = new AtomicBoolean();
    return call(
            kv -> {
              if (sent.getAndSet(true)) {
                writeRepeated.run();
              }
              return request.apply(kv);
            })
        .thenAccept(written -> {});
  }

  @Override
  public AsyncLoadTarget forFilling() {
    return new EtcdFill(puts -> call(kv -> kv.txn().Then(puts).commit()));
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return call(kv -> kv.get(ByteSequence.from(key)))
        .thenApply(
            found -> found.getKvs().isEmpty() ? null : found.getKvs().get(0).getValue().getBytes());
  }

  @Override
  public void close() {
    ticker.shutdownNow();
    probes.close();
    clients.forEach(Client::close);
  }
}
