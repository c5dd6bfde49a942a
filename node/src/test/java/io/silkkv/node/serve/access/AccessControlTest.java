package io.silkkv.node.serve.access;

import static io.silkkv.node.serve.access.SecureNodes.NOBODY;
import static io.silkkv.node.serve.access.SecureNodes.NODE;
import static io.silkkv.node.serve.access.SecureNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.router.KvErrors;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.CreateTokenRequest;
import io.silkkv.v1.CreateTokenResponse;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.GetRulesRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.Recording;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every call of two whole nodes, with and without its permission. */
class AccessControlTest {
  /** Each may make all the calls of those before it. */
  private static final List<String> CALLERS = List.of(NOBODY, "ann", "watcher", "root", NODE);

  /** The first of the callers that is admitted, a service or - for HTTP, and its calls. */
  private static final String CALLS =
      """
      nobody - / /livez /readyz
      watcher - /status /events /metrics
      root - /slow
      watcher - /console/cluster /console/shards /console/past
      watcher silkkv.v1.Diagnostics/ GetRecording
      node silkkv.v1.Console/ GetVitals
      node silkkv.v1.PeerHealth/ GetDelays
      node silkkv.v1.PeerCache/ Warm
      node silkkv.v1.Founders/ Meet
      nobody grpc.health.v1.Health/ Check Watch
      nobody grpc.reflection.v1.ServerReflection/ ServerReflectionInfo
      ann silkkv.v1.Kv/ Get BatchGet Write Commit SnapshotGet Scan Stream OpenView ReleaseView
      ann silkkv.v1.Kv/ Estimate
      ann silkkv.v1.Watch/ Stream
      node silkkv.v1.History/ Keep Read
      ann silkkv.v1.Admin/ GetShardMap
      watcher silkkv.v1.Admin/ GetNodeStatus GetEvents RefreshShardMap
      root silkkv.v1.Admin/ TransferLeadership ChangeReplicas CancelChange SplitShard MergeShards
      root silkkv.v1.Admin/ HandOverShard SetDraining ForgetNode ChangeEngineOptions Flush
      root silkkv.v1.Admin/ RecordBackup
      node silkkv.v1.Admin/ JoinCluster
      watcher silkkv.v1.Placement/ ExplainPlacement
      root silkkv.v1.Placement/ SetPlacementPaused ReleasePlacement ChangeSettings
      node silkkv.v1.Placement/ GetFigures
      ann silkkv.v1.Access/ WhoAmI
      root silkkv.v1.Access/ GetRules ChangeRules CreateToken
      node silkkv.v1.Access/ RefreshRules
      root silkkv.v1.Ingest/ GetLimits Upload Commit Discard
      root silkkv.v1.Backup/ Hold Mark Pin Release Export Digest Read Renew Drop Describe GetContinuity GetMarkers AddMarker
      node silkkv.v1.Transfer/ GetRoster OpenCheckpoint ReadFile ReleaseCheckpoint
      node silkkv.v1.Transfer/ GetProgress DigestFile CheckFile
      watcher silkkv.v1.Transfer/ GetTime
      """;

  /**
   * Who is admitted, who is denied, and the call. Bob may read r/ and rw/, and write w/ and rw/.
   */
  private static final String KV_CALLS =
      """
      bob guest get {key: 'r/1'}
      ann bob get {key: 'w/1'}
      bob guest batch_get {keys: ['r/1', 'rw/1']}
      ann bob batch_get {keys: ['r/1', 'r0']}
      bob guest scan {start: 'r/' end: 'r0' reverse: true}
      ann bob scan {start: 'r/' end: 'rw0'}
      ann bob scan {start: 'rw/'}
      ann bob scan {end: 'r0' reverse: true}
      bob ann write {mutations {put {key: 'w/1'}}}
      root bob write {mutations {put {key: 'rw/1'}} mutations {put {key: 'r/1'}}}
      bob ann write {mutations {delete {key: 'w/1'}}}
      bob ann write {mutations {expiring_put {key: 'w/2' ttl_millis: 60000}}}
      bob ann write {mutations {put_keeping_ttl {key: 'w/2'}}}
      bob ann write {mutations {touch {key: 'rw/2' ttl_millis: 60000}}}
      root bob write {mutations {touch {key: 'w/2' ttl_millis: 60000}}}
      bob ann write {mutations {delete {key: 'w/1'}} \
      conditions {key: 'w/1' absent: true} conditions {key: 'w/1' present: true}}
      root bob write {mutations {delete {key: 'w/1'}} \
      conditions {key: 'k' absent: true} conditions {key: 'k' present: true}}
      bob ann write {mutations {increment {key: 'rw/n' delta: 1}}}
      root bob write {mutations {increment {key: 'w/n' delta: 1}}}
      root bob write {mutations {bounded_increment {increment {key: 'w/n'} at_least: 0}}}
      bob ann write {mutations {max {key: 'rw/n' value: 1}}}
      root bob write {mutations {max {key: 'w/n' value: 1}}}
      root bob write {mutations {min {key: 'w/n' value: 1}}}
      bob guest estimate {range {start: 'r/' end: 'r0'}}
      ann bob estimate {range {start: 'r/' end: 'rw0'}}
      ann bob open_view {ranges {start: 'r/' end: 'r0'} ranges {start: 'w/' end: 'w0'}}
      bob ann write {mutations {delete_range {start: 'w/' end: 'w0'}}}
      root bob write {mutations {delete_range {start: 'w/' end: 'w1'}}}
      bob ann write {mutations {put {key: 'rw/1'}} conditions {key: 'r/1' absent: true}}
      root bob write {mutations {put {key: 'w/1'}} conditions {key: 'w/1' absent: true}}
      bob ann write {close_session {client_id: 'closed-session-1'}}
      bob ann commit {mutations {put {key: 'w/1'}} conditions {key: 'r/1' absent: true}}
      root bob commit {mutations {put {key: 'rw/1'}} mutations {put {key: 'r/1'}}}
      root bob commit {conditions {key: 'w/1' absent: true}}
      bob guest commit {conditions {key: 'r/' none_newer {end: 'r0'}}}
      root bob commit {conditions {key: 'r/' none_newer {end: 'x'}}}
      bob guest snapshot_get {keys: ['r/1', 'rw/1']}
      ann bob snapshot_get {keys: ['r/1', 'w/1']}
      node root part {step: '\\006\\000\\001k'}
      node root get {header {shard_id: 1} key: 'access/rules'}
      node root get {header {hops: 1} key: 'k'}
      node root release_view {header {user: 'ann'} view {node_id: 'n0' id: 1}}
      node root read_index {header {shard_id: 2}}
      node root open_view {header {user: 'ann'}}
      node root pin {free {node_id: 'n0'}}
      """;

  private static SecureNodes nodes;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    nodes = new SecureNodes(dir, 2);
    nodes.start("cluster.shards=1");
    nodes.change(
        """
        merge {
          roles {key: 'reader' value {grants {read: true}}}
          roles {key: 'app' value {
            grants {prefix: 'r/' read: true}
            grants {prefix: 'w/' write: true}
            grants {prefix: 'rw/' read: true write: true}}}
          users {key: 'ann' value {roles: 'reader'}}
          users {key: 'watcher' value {roles: ['reader', 'monitor']}}
          users {key: 'bob' value {roles: 'app'}}
          users {key: 'guest' value {}}}
        """);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private static Status.Code expected(String call, String caller) {
    for (String line : CALLS.lines().toList()) {
      String[] words = line.split(" ", -1);
      if (Stream.of(words)
          .skip(2)
          .anyMatch(word -> call.equals(words[1].replace("-", "") + word))) {
        if (CALLERS.indexOf(caller) >= CALLERS.indexOf(words[0])) {
          return Status.Code.OK;
        }
        return caller.equals(NOBODY) && !words[0].equals(NODE)
            ? Status.Code.UNAUTHENTICATED
            : Status.Code.PERMISSION_DENIED;
      }
    }
    throw new AssertionError(call + " has no test: add it to CALLS, and its permission to Right");
  }

  @Test
  void everyMethodNeedsItsPermission() throws Exception {
    List<String> methods = nodes.registeredMethods();
    assertThat(methods).contains("silkkv.v1.Kv/Get");
    for (String method : methods) {
      for (String caller : CALLERS) {
        assertThat(admission(method, caller))
            .as("%s by %s", method, caller)
            .isEqualTo(expected(method, caller));
      }
    }
  }

  @Test
  void aRelayLendsNoPermission() {
    for (String caller : CALLERS) {
      var admin =
          AdminGrpc.newBlockingStub(nodes.channel(caller, 0))
              .withInterceptors(Addressee.relayedTo("n1"));
      assertRelayed(
          "GetNodeStatus",
          caller,
          () ->
              assertThat(admin.getNodeStatus(GetNodeStatusRequest.getDefaultInstance()).getNodeId())
                  .isEqualTo("n1"));
      assertRelayed("Flush", caller, () -> admin.flush(FlushRequest.getDefaultInstance()));
    }
  }

  @Test
  void aRelayedRecordingHasKeysAndSettingsOnlyForAnAdmin() {
    var request = GetRecordingRequest.newBuilder().setWithSettings(true).build();
    Function<String, Recording> ofN1 =
        caller ->
            DiagnosticsGrpc.newBlockingStub(nodes.channel(caller, 0))
                .withInterceptors(Addressee.relayedTo("n1"))
                .getRecording(request);

    assertThat(ofN1.apply("root").getKeysShown()).isTrue();
    assertThat(ofN1.apply("root").getSettingsMap()).containsEntry("node.id", "n1");
    assertThat(ofN1.apply("watcher").getKeysShown()).isFalse();
    assertThat(ofN1.apply("watcher").getSettingsMap()).isEmpty();
  }

  @Test
  void aUserWithoutKeysIsNotToldOfShardsByARefusal() {
    StreamCall empty = Protos.call("scan {header {shard_id: 2} start: 'a' end: 'a'}");

    assertThatThrownBy(() -> streamed("guest", 0, empty))
        .hasMessageContaining("needs read or write on some prefix");
  }

  @Test
  void usersAreNotChangedWithThePermissionsOfARelay() {
    var access =
        AccessGrpc.newBlockingStub(nodes.channel("root", 0))
            .withInterceptors(Addressee.relayedTo("n1"));

    assertThat(access.getRules(GetRulesRequest.getDefaultInstance()).getEnabled()).isTrue();
    assertThatThrownBy(() -> access.changeRules(ChangeRulesRequest.getDefaultInstance()))
        .hasMessageContaining("node n0 answers at its address");
  }

  @Test
  void bothEndsOfARelayAuditTheUser() {
    nodes.change("add_user {user: 'far' roles: 'admin'}");
    var _ =
        AdminGrpc.newBlockingStub(nodes.channel("far", 0))
            .withInterceptors(
                Addressee.relayedTo("n1"),
                MetadataUtils.newAttachHeadersInterceptor(RelayHeaders.headers("x", "x", "forged")))
            .flush(FlushRequest.getDefaultInstance());

    String atRelay = auditLineOf("far", 0);
    assertThat(atRelay).contains("Admin/Flush", "\"target\":\"n1\"").doesNotContain("relayed_by");
    String remote = atRelay.replaceFirst(".*\"remote\":(\"[^\"]+\").*", "$1");
    assertThat(auditLineOf("far", 1))
        .contains(
            "Admin/Flush", "\"via\":\"node ", "\"relayed_by\":\"n0\"", "\"relayed_from\":" + remote)
        .doesNotContain("\"target\"");
  }

  private static String auditLineOf(String user, int node) {
    Path file = nodes.data(node).resolve("audit/admin.log");
    return await()
        .ignoreException(NoSuchFileException.class)
        .until(
            () ->
                Files.readAllLines(file).stream()
                    .filter(line -> line.contains("Z\",\"user\":\"" + user + "\""))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static void assertRelayed(String method, String caller, ThrowingCallable call) {
    Throwable failure = catchThrowableOfType(Throwable.class, call);
    assertThat(failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode())
        .as("%s by %s: %s", method, caller, failure)
        .isEqualTo(expected("silkkv.v1.Admin/" + method, caller));
  }

  /** OK when an empty request reaches the service, whatever that makes of it. */
  private static Status.Code admission(String method, String caller) throws Exception {
    var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var call =
        open(
            nodes.channel(caller, 0),
            MethodDescriptor.newBuilder(empty, empty)
                .setFullMethodName(method)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .build());
    try {
      call.write(Empty.getDefaultInstance());
      call.halfClose();
      var _ = call.read();
      return Status.Code.OK;
    } catch (StatusException e) {
      return refusal(e.getStatus().getCode());
    } finally {
      call.cancel("done", null);
    }
  }

  private static <Q, R> BlockingClientCall<Q, R> open(
      Channel channel, MethodDescriptor<Q, R> method) {
    return ClientCalls.blockingBidiStreamingCall(
        channel,
        method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
        CallOptions.DEFAULT);
  }

  private static Status.Code refusal(Status.Code code) {
    return code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED
        ? code
        : Status.Code.OK;
  }

  @Test
  void everyRouteNeedsItsPermission() throws Exception {
    Map<Integer, Status.Code> refusals =
        Map.of(401, Status.Code.UNAUTHENTICATED, 403, Status.Code.PERMISSION_DENIED);
    try (AdminHttp alike =
        AdminHttp.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4096, NodeTls.OFF)) {
      for (String caller : CALLERS) {
        HttpClient http = nodes.http(caller);
        for (String route : alike.routes()) {
          HttpRequest request =
              HttpRequest.newBuilder(URI.create("https://" + nodes.address(0, 2) + route)).build();
          int code = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
          assertThat(refusals.getOrDefault(code, Status.Code.OK))
              .as("%s by %s", route, caller)
              .isEqualTo(expected(route, caller));
        }
      }
    }
  }

  @Test
  void everyKindOfKvCallNeedsItsKeys() {
    for (var type : List.of(StreamCall.getDescriptor(), Mutation.getDescriptor())) {
      type.getOneofs()
          .get(0)
          .getFields()
          .forEach(kind -> assertThat(KV_CALLS).containsPattern("\\b" + kind.getName() + " \\{"));
    }
    for (String line : KV_CALLS.lines().toList()) {
      String[] words = line.split(" ", 3);
      StreamCall call = Protos.call(words[2]);
      // One of the two nodes forwards.
      for (int node : List.of(0, 1)) {
        assertThatCode(() -> streamed(words[0], node, call)).as(line).doesNotThrowAnyException();
        assertThatThrownBy(() -> streamed(words[1], node, call), line)
            .hasMessageStartingWith("PERMISSION_DENIED");
      }
      patiently(() -> alone(words[0], call));
      assertThatThrownBy(() -> alone(words[1], call), line)
          .hasMessageStartingWith("PERMISSION_DENIED");
    }
  }

  private static Object alone(String caller, StreamCall call) {
    KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(nodes.channel(caller, 0));
    return switch (call.getCallCase()) {
      case GET -> kv.get(call.getGet());
      case BATCH_GET -> kv.batchGet(call.getBatchGet());
      case WRITE -> kv.write(call.getWrite());
      case SCAN -> kv.scan(call.getScan()).next();
      case COMMIT -> kv.commit(call.getCommit());
      case SNAPSHOT_GET -> kv.snapshotGet(call.getSnapshotGet());
      case ESTIMATE -> kv.estimate(call.getEstimate());
      case READ_INDEX, OPEN_VIEW, PIN, RELEASE_VIEW, PART, CALL_NOT_SET ->
          streamed(caller, 0, call);
    };
  }

  /** The stream stays open, and so do its views. */
  private static StreamReply streamed(String caller, int node, StreamCall call) {
    return ask(open(nodes.channel(caller, node), KvGrpc.getStreamMethod()), call);
  }

  private static StreamReply ask(
      BlockingClientCall<StreamRequest, StreamResponse> stream, StreamCall call) {
    return patiently(() -> {
      stream.write(StreamRequest.newBuilder().addCalls(call).build());
      StreamReply reply = stream.read().getReplies(0);
      if (reply.hasError()) {
        throw KvErrors.toStatus(reply.getError());
      }
      return reply;
    });
  }

  @Test
  void aSessionIsItsUsersOnEveryNodeAndAcrossTheSwitch() {
    String id = "client_id: 'shared-session-1'";
    StreamCall write =
        Protos.call("write {session {" + id + " sequence: 1} mutations {put {key: 'rw/s'}}}");
    nodes.change("set_enabled: false");
    long version = streamed("bob", 0, write).getWrite().getVersion();
    nodes.change("set_enabled: true");

    assertThat(streamed("root", 0, write).getWrite().getVersion()).isGreaterThan(version);
    streamed("root", 1, Protos.call("write {close_session {" + id + "}}"));
    assertThatThrownBy(() -> streamed("root", 0, write)).hasMessageContaining("forgotten");
    assertThat(streamed("bob", 1, write).getWrite().getVersion()).isEqualTo(version);
  }

  @Test
  void theLimitsOfARoleBindEveryKindOfCallWhereItArrives() throws Exception {
    nodes.change(
        """
        merge {
          roles {key: 'slow' value {limits {background: true bytes_per_second: 100}}}
          users {key: 'batch' value {roles: ['reader', 'slow']}}}
        """);
    streamed(
        "root",
        0,
        Protos.call("write {mutations {put {key: 'r/big' value: '" + "v".repeat(60_000) + "'}}}"));
    StreamCall get = Protos.call("get {key: 'r/big'}");
    StreamCall scan = Protos.call("scan {start: 'r/' end: 'r0'}");

    for (int node : List.of(0, 1)) {
      assertThat(streamed("batch", node, get).getGet().getValue()).hasSize(60_000);
      assertThat(metrics(node)).containsPattern("silkkv_background_calls_total [1-9]");
    }
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> streamed("batch", 1, get),
            () -> alone("batch", get),
            () -> alone("batch", scan))) {
      ErrorDetail refusal = KvErrors.fromStatus(catchThrowable(call));
      assertThat(refusal.getReason()).isEqualTo(Reason.RATE_LIMITED);
      assertThat(refusal.getRetryAfterMillis()).isBetween(1, 610_000);
    }
    streamed("ann", 0, get);
  }

  @Test
  void aRenewalIsNeitherBackgroundNorHeldUpByItsRolesOtherCalls() throws Exception {
    nodes.change(
        """
        merge {
          roles {key: 'tight' value {limits {background: true bytes_per_second: 100}}}
          users {key: 'holder' value {roles: ['admin', 'tight']}}}
        """);
    String touch = "mutations {touch {key: 'lock' ttl_millis: 600000}}";
    String renewal = "conditions {key: 'lock' value_equals: 'me'} " + touch;
    String large = "mutations {put {key: 'lock-data' value: '" + "v".repeat(60_000) + "'}}";
    streamed("root", 0, Protos.call("write {mutations {put {key: 'lock' value: 'me'}}}"));
    streamed("holder", 0, Protos.call("write {" + large + "}"));
    List<String> before = backgroundCalls();

    assertThat(
            streamed("holder", 0, Protos.call("write {" + renewal + "}")).getWrite().getApplied())
        .isTrue();

    assertThat(backgroundCalls()).isNotEmpty().isEqualTo(before);
    for (String other : List.of(touch, renewal + large)) {
      assertThatThrownBy(() -> streamed("holder", 0, Protos.call("write {" + other + "}")))
          .hasMessageContaining("role tight is limited");
    }
  }

  private static List<String> backgroundCalls() throws Exception {
    return metrics(0).lines().filter(line -> line.startsWith("silkkv_background_calls")).toList();
  }

  @Test
  void aViewIsItsUsersOnEveryNode() {
    for (int i = 0; i < 4; i++) {
      streamed("root", 0, Protos.call("write {mutations {put {key: 'r/v" + i + "'}}}"));
    }
    String range = "start: 'r/v' end: 'r/w' page_bytes: 1";
    StreamCall first = Protos.call("scan {" + range + " pin: true}");
    for (int node : List.of(0, 1)) {
      PinnedView view = streamed("bob", 1 - node, first).getScan().getView();
      StreamCall page = Protos.call("scan {" + range + " view {" + view + "}}");
      StreamCall release = Protos.call("release_view {view {" + view + "}}");
      for (StreamCall call : List.of(page, release)) {
        assertThatThrownBy(() -> streamed("ann", node, call))
            .hasMessageContaining("does not belong to user ann");
        streamed("bob", node, call);
      }
      assertThatThrownBy(() -> streamed("bob", node, page)).hasMessageContaining("is gone");
      assertThat(patiently(() -> pages(node, first))).flatMap(ScanPage::getEntriesList).hasSize(4);
    }
  }

  @Test
  void aViewThatItsFirstReadOpensIsItsUsers() {
    PinnedView view =
        streamed("bob", 0, Protos.call("batch_get {keys: 'r/none' open_view: true}"))
            .getBatchGet()
            .getView();
    StreamCall read = Protos.call("batch_get {keys: 'r/none' view {" + view + "}}");

    assertThat(streamed("bob", 0, read).getBatchGet().getValuesCount()).isEqualTo(1);
    assertThatThrownBy(() -> streamed("ann", 0, read))
        .hasMessageContaining("does not belong to user ann");
  }

  @Test
  void anOpenedViewIsItsUsersAndShowsOnlyWhatThatUserMayRead() {
    PinnedView view = streamed("bob", 0, Protos.call("open_view {}")).getOpenView().getView();
    StreamCall read = Protos.call("batch_get {keys: 'r/none' view {" + view + "}}");
    for (int node : List.of(0, 1)) {
      for (StreamCall call : List.of(read, Protos.call("open_view {previous {" + view + "}}"))) {
        assertThatThrownBy(() -> streamed("ann", node, call))
            .hasMessageContaining("does not belong to user ann");
      }
      assertThat(streamed("bob", node, read).getBatchGet().getValuesCount()).isEqualTo(1);
    }
    StreamCall secret = Protos.call("batch_get {keys: 'secret' view {" + view + "}}");
    assertThatThrownBy(() -> streamed("bob", 0, secret)).hasMessageContaining("needs read");
    assertThatThrownBy(() -> streamed("bob", 0, Protos.call("pin {take {}}")))
        .hasMessageContaining("only nodes");
  }

  private static String metrics(int node) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://" + nodes.address(node, 2) + "/metrics"))
            .build();
    return nodes.http("root").send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private static List<ScanPage> pages(int node, StreamCall scan) {
    List<ScanPage> pages = new ArrayList<>();
    KvGrpc.newBlockingStub(nodes.channel("bob", node))
        .scan(scan.getScan())
        .forEachRemaining(pages::add);
    return pages;
  }

  @Test
  void aRevocationReachesAnOpenStreamAndNoFileHasTheToken() throws IOException {
    CreateTokenResponse token =
        nodes.access(
            stub -> stub.createToken(CreateTokenRequest.newBuilder().setUser("ann").build()));
    nodes.awaitRules();
    var stream =
        KvGrpc.newBlockingV2Stub(nodes.channel(NOBODY, 1))
            .withCallCredentials(BearerToken.of(token.getToken()))
            .stream();
    StreamCall get = Protos.call("get {key: 'k'}");
    ask(stream, get);

    assertThatThrownBy(() -> nodes.change("revoke_token: '" + token.getToken() + "'"))
        .hasMessageContaining("no token has the id");
    nodes.change("revoke_token: '" + token.getId() + "'");

    assertThatThrownBy(() -> ask(stream, get)).hasMessageContaining("unknown or revoked");
    await()
        .until(
            () -> stored("audit/refused.log").contains("\"ann\",\"via\":\"token " + token.getId()));
    await().until(() -> stored("audit/admin.log").contains("\"revoke_token\":\"" + token.getId()));
    assertThat(stored("audit/admin.log") + stored("audit/refused.log") + stored("ACCESS"))
        .doesNotContain(token.getToken().substring(20));
  }

  private static String stored(String name) throws IOException {
    StringBuilder both = new StringBuilder();
    for (Path file : List.of(nodes.data(0).resolve(name), nodes.data(1).resolve(name))) {
      both.append(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
    }
    return both.toString();
  }

  @Test
  void anAdminCallThatIsHeldOpenEndsWithItsUser() throws Exception {
    nodes.change("add_user {user: 'leaver' roles: 'admin'}");
    var call = open(nodes.channel("leaver", 0), AccessGrpc.getGetRulesMethod());
    call.write(GetRulesRequest.getDefaultInstance());
    nodes.change("remove_user: 'leaver'");
    call.halfClose();
    assertThatThrownBy(call::read).hasMessageContaining("user leaver, who does not exist");
  }
}
