package io.silkkv.node.serve.access;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.RefreshRulesRequest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Whole nodes in this JVM that require TLS, numbered from 0. */
final class SecureNodes implements AutoCloseable {
  /** A caller with a node's certificate. */
  static final String NODE = "node";

  /** A caller without a certificate. */
  static final String NOBODY = "nobody";

  private final Path dir;
  private final int count;
  private final int port;
  private final TestAuthority nodeCa;
  private final TestAuthority clientCa;
  private final List<KvNode> running = new ArrayList<>();
  private final Map<String, ClientTls> callers = new HashMap<>();
  private final Map<String, ManagedChannel> channels = new HashMap<>();

  SecureNodes(Path dir, int count) throws IOException {
    this.dir = dir;
    this.count = count;
    this.port = TestPorts.inARow(3 * (count + 1));
    this.nodeCa = TestAuthority.create(dir, "nodes");
    this.clientCa = TestAuthority.create(dir, "clients");
  }

  void start(String... settings) throws Exception {
    TestAuthority.Issued own = nodeCa.issue("nodes");
    StringBuilder yaml =
        new StringBuilder(
            """
            engine: {memtable-budget-bytes: 8MiB, block-cache-bytes: 1MiB}
            io: {policy: none}
            tls: {cert: "%s", key: "%s", ca: "%s", client-ca: "%s", client-auth: optional}
            cluster:
              id: 6f1c2a4e-0000-4000-8000-000000000003
              bootstrap: true
              nodes:
            """
                .formatted(own.cert(), own.key(), nodeCa.file(), clientCa.file()));
    for (int i = 0; i < count; i++) {
      yaml.append(
          "  - {id: n%s, address: '%s', raft-address: '%s', http-address: '%s'}\n"
              .formatted(i, address(i, 0), address(i, 1), address(i, 2)));
    }
    Path file = Files.writeString(dir.resolve("node.yaml"), yaml);
    KvNode[] started = new KvNode[count];
    Together.all(
        IntStream.range(0, count).boxed().toList(),
        i -> {
          List<String> all = new ArrayList<>(List.of(settings));
          all.add("node.id=n" + i);
          started[i] = launch(file, i, all, new FaultHandler(code -> {}));
        });
    running.addAll(List.of(started));
    for (KvNode node : running) {
      node.ready().get();
    }
  }

  /** Starts one more node, whose number is their count, and does not wait for it. */
  KvNode join(FaultHandler faults, String... settings) throws IOException {
    String yaml = Files.readString(dir.resolve("node.yaml"));
    Path file =
        Files.writeString(dir.resolve("joiner.yaml"), yaml.substring(0, yaml.indexOf("cluster:")));
    List<String> all = new ArrayList<>(List.of(settings));
    all.addAll(List.of("node.address=" + address(count, 0), "cluster.seeds=" + address(0, 0)));
    KvNode joined = launch(file, count, all, faults);
    running.add(joined);
    return joined;
  }

  private KvNode launch(Path file, int node, List<String> settings, FaultHandler faults) {
    settings.add("node.data-dir=" + data(node));
    var config = NodeConfigLoader.load(file, Map.of(), settings, Capacity.SMALL);
    return KvNode.start(config, faults, System::nanoTime);
  }

  /** Port 0 is for gRPC, 1 for Raft, 2 for HTTP. */
  String address(int node, int whichPort) {
    return "127.0.0.1:" + (port + 3 * node + whichPort);
  }

  Path data(int node) {
    return dir.resolve("n" + node);
  }

  ClientTls tls(String caller) {
    return callers.computeIfAbsent(
        caller,
        name ->
            nodeCa.clientTls(
                name.equals(NOBODY) ? null : (name.equals(NODE) ? nodeCa : clientCa).issue(name)));
  }

  Channel channel(String caller, int node) {
    return channels.computeIfAbsent(
        caller + node,
        _ ->
            NettyChannelBuilder.forTarget(address(node, 0), tls(caller).credentials())
                .proxyDetector(target -> null)
                .build());
  }

  /** As root, at the node that leads the meta shard. */
  <R> R access(Function<AccessGrpc.AccessBlockingStub, R> call) {
    AtomicInteger turn = new AtomicInteger();
    return patiently(() ->
        call.apply(AccessGrpc.newBlockingStub(channel("root", turn.getAndIncrement() % count))));
  }

  /** Returns when all nodes enforce it. */
  void change(String text) {
    access(stub -> stub.changeRules(Protos.change(text)));
    awaitRules();
  }

  /** On a slow machine, a change gives up waiting for a node. */
  void awaitRules() {
    for (int i = 0; i < count; i++) {
      var stub = AccessGrpc.newBlockingStub(channel(NODE, i));
      patiently(() -> stub.refreshRules(RefreshRulesRequest.getDefaultInstance()));
    }
  }

  /** The full names of all gRPC methods. */
  List<String> registeredMethods() throws Exception {
    List<String> methods = new ArrayList<>();
    for (var service : reflect("list_services: ''").getListServicesResponse().getServiceList()) {
      FileDescriptorProto file =
          FileDescriptorProto.parseFrom(
              reflect("file_containing_symbol: '" + service.getName() + "'")
                  .getFileDescriptorResponse()
                  .getFileDescriptorProto(0));
      file.getServiceList().stream()
          .filter(each -> service.getName().endsWith("." + each.getName()))
          .flatMap(each -> each.getMethodList().stream())
          .forEach(method -> methods.add(service.getName() + "/" + method.getName()));
    }
    return methods;
  }

  private ServerReflectionResponse reflect(String request) throws Exception {
    var call = ServerReflectionGrpc.newBlockingV2Stub(channel(NOBODY, 0)).serverReflectionInfo();
    call.write(Protos.parse(request, ServerReflectionRequest.class));
    call.halfClose();
    return call.read();
  }

  HttpClient http(String caller) {
    return HttpClient.newBuilder()
        .proxy(HttpClient.Builder.NO_PROXY)
        .sslContext(tls(caller).sslContext())
        .build();
  }

  /** Repeats a call through elections. */
  static <R> R patiently(Callable<R> call) {
    Set<Status.Code> passing = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    return Awaitility.await()
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .ignoreExceptionsMatching(e -> passing.contains(Status.fromThrowable(e).getCode()))
        .until(call, result -> true);
  }

  @Override
  public void close() {
    stop();
  }

  /** They may be started again. */
  void stop() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    channels.clear();
    Together.forEach(running, KvNode::close);
    running.clear();
  }
}
