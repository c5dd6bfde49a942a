package io.silkkv.node.serve.access;

import static io.silkkv.node.serve.access.SecureNodes.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.router.KeyText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WriteRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a user can learn of keys that it may not read. Two clusters differ only in such keys: in
 * their existence, values, types and TTLs, and in the boundaries among them. Each call must get the
 * same answer from both. Eve may read r/, write w/, and monitor.
 */
class DisclosureTest {
  private static final List<String> SECRETS = List.of("ada.lovelace", "grace.hopper");

  /** Shards 2 to 7. Only r/m may show. */
  private static final String BOUNDARIES = "clinic/SECRET,r/m,staff/SECRET,w/SECRET,x/SECRET";

  /** As many writes in each shard, because versions count them. */
  private static final List<String> STATES =
      List.of(
          """
          mutations {put {key: 'w/1' value: 'SECRET'}} mutations {put {key: 'w/2' value: '7'}}
          mutations {delete {key: 'w/3'}} mutations {put {key: 'clinic/SECRET/1' value: 'SECRET'}}
          """,
          """
          mutations {delete {key: 'w/1'}} mutations {put {key: 'w/2' value: 'SECRET'}}
          mutations {expiring_put {key: 'w/3' ttl_millis: 9000000}} mutations {delete {key: 'd'}}
          """);

  private static final String FENCE =
      "mutations {delete {key: 'w/1'}}"
          + " conditions {key: 'w/1' absent: true} conditions {key: 'w/1' present: true}";

  private static final String SESSION = "session {client_id: 'sixteen bytes id' sequence: %d}";

  /** Sent in a stream, and alone where Kv has such a method. Each meets the states anew. */
  private static final String KV_CALLS =
      """
      get {key: 'w/1'}
      get {key: 'r/1'}
      get {header {shard_id: 3 epoch {range_version: 9}} key: 'r/z'}
      get {header {shard_id: 2} key: 'r/1'}
      get {header {shard_id: 7 epoch {range_version: 1 membership_version: 1}} key: 'r/1'}
      batch_get {keys: ['r/1', 'w/1']}
      batch_get {header {shard_id: 3 epoch {range_version: 1 membership_version: 1}} keys: 'r/z'}
      snapshot_get {keys: ['r/1', 'r/z']}
      snapshot_get {keys: ['r/1', 'w/1']}
      scan {start: 'w/' end: 'w0' count: true}
      scan {start: 'r/' end: 'r0'}
      scan {start: 'r/m' end: 'r0'}
      scan {start: 'r/' end: 'r/m' reverse: true}
      scan {header {shard_id: 2} start: 'clinic/b' end: 'clinic/b'}
      scan {header {shard_id: 2} start: 'r/' end: 'r0' reverse: true}
      write {mutations {put {key: 'w/1'}} mutations {put {key: 'w/3'}}}
      write {mutations {expiring_put {key: 'w/1' ttl_millis: 9000000}}}
      write {mutations {put_keeping_ttl {key: 'w/1'}} mutations {put_keeping_ttl {key: 'w/3'}}}
      write {mutations {delete {key: 'w/1'}}}
      write {mutations {delete {key: 'w/1'}} mutations {delete {key: 'w/3'}}}
      write {mutations {delete_range {start: 'w/1' end: 'w/2'}} mutations {put {key: 'w/4'}}}
      write {mutations {touch {key: 'w/1' ttl_millis: 9000000}}}
      write {mutations {increment {key: 'w/2' delta: 1}}}
      write {mutations {increment {key: 'w/2' delta: 1}} skip_counters: true}
      write {mutations {bounded_increment {increment {key: 'w/2' delta: 1} at_most: 5}}}
      write {mutations {max {key: 'w/2' value: 1}}}
      commit {mutations {min {key: 'w/2' value: 1}} mutations {put {key: 'w/z'}}}
      write {mutations {put {key: 'w/4'}} conditions {key: 'w/1' absent: true}}
      write {conditions {key: 'w/' none_newer {end: 'w0'}}}
      write {header {shard_id: 2} conditions {key: 'clinic/b' none_newer {end: 'clinic/b'}}}
      write {header {shard_id: 2} mutations {delete {key: 'w/1'}}}
      write {header {shard_id: 2 epoch {range_version: 1 membership_version: 1}} \
      close_session {client_id: 'sixteen bytes ok' key: 'clinic/b'}}
      write {SESSION1 FENCE}
      write {SESSION1 mutations {put {key: 'w/1'}} conditions {key: 'r/1' absent: true}}
      commit {FENCE}
      commit {mutations {touch {key: 'w/1' ttl_millis: 9000000}} mutations {put {key: 'w/z'}}}
      open_view {}
      open_view {ranges {start: 'r/' end: 'r0'}}
      open_view {ranges {start: 'w/' end: 'w0'}}
      estimate {range {start: 'r/' end: 'r0'} parts: 3}
      estimate {range {start: 'w/' end: 'w0'} parts: 3}
      release_view {view {node_id: 'n0' id: 1}}
      read_index {header {shard_id: 5}}
      part {}
      pin {take {}}
      """
          .replace("FENCE", FENCE)
          .replace("SESSION1", SESSION.formatted(1));

  /** The other methods that admit Eve. With ~ an answer has measurements, and must hold no key. */
  private static final String OTHER_CALLS =
      """
      = Watch/Stream open {key: 'r/' prefix: true}
      = Watch/Stream open {key: 'w/1'}
      = Access/WhoAmI
      = Admin/GetShardMap
      = Admin/GetShardMap known_version: 1 as_recorded: true
      ~ Admin/RefreshShardMap
      ~ Admin/GetNodeStatus
      ~ Admin/GetEvents
      ~ Placement/ExplainPlacement
      ~ Diagnostics/GetRecording with_settings: true
      ~ Transfer/GetTime
      """;

  /** Fields that differ between any two clusters. */
  private static final String NOISE =
      "(?m)^ *(\\w*address|founding_id|cluster_id|peer_id|term|id): .*$";

  private static final List<SecureNodes> CLUSTERS = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    for (String secret : SECRETS) {
      CLUSTERS.add(new SecureNodes(Files.createDirectory(dir.resolve("c" + secret.charAt(0))), 1));
    }
    Together.all(
        List.of(0, 1),
        i -> {
          CLUSTERS
              .get(i)
              .start(
                  "cluster.shards=6",
                  "cluster.split-at=" + BOUNDARIES.replace("SECRET", SECRETS.get(i)));
          CLUSTERS
              .get(i)
              .change(
                  """
                  merge {
                    roles {key: 'app' value {
                      grants {prefix: 'r/' read: true} grants {prefix: 'w/' write: true}}}
                    users {key: 'eve' value {roles: ['app', 'monitor']}}}
                  """);
        });
  }

  @AfterAll
  static void stop() {
    Together.forEach(CLUSTERS, SecureNodes::close);
  }

  private static void writeState(int cluster) {
    String state = STATES.get(cluster).replace("SECRET", SECRETS.get(cluster));
    var kv = KvGrpc.newBlockingStub(CLUSTERS.get(cluster).channel("root", 0));
    patiently(() -> kv.write(Protos.parse(state, WriteRequest.class)));
  }

  @Test
  void everyCallThatAdmitsAUserWithoutReadHasARow() throws Exception {
    for (String method : CLUSTERS.getFirst().registeredMethods()) {
      String name = method.replace("silkkv.v1.", "");
      if (RequiredPermission.of(method).compareTo(RequiredPermission.MONITOR) <= 0
          && !method.startsWith("grpc.")
          && !name.equals("Kv/Stream")) {
        List<String> rows =
            Stream.concat(
                    OTHER_CALLS.lines().map(row -> row.split(" ", 3)[1]),
                    KV_CALLS.lines().map(row -> unaryMethod(row.split(" ", 2)[0])))
                .toList();
        assertThat(rows).as("the rows of DisclosureTest").contains(name);
      }
    }
    for (var type : List.of(StreamCall.getDescriptor(), Mutation.getDescriptor())) {
      for (var kind : type.getOneofs().getFirst().getFields()) {
        assertThat(KV_CALLS).containsPattern("\\b" + kind.getName() + " \\{");
      }
    }
  }

  private static String unaryMethod(String kind) {
    String name = StreamCall.getDescriptor().findFieldByName(kind).getJsonName();
    return "Kv/" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
  }

  @Test
  void noAnswerOrErrorDependsOnWhatTheUserMayNotRead() throws Exception {
    List<String> methods = CLUSTERS.getFirst().registeredMethods();
    SoftAssertions softly = new SoftAssertions();
    for (String row : KV_CALLS.lines().toList()) {
      compare(softly, true, "Kv/Stream", "calls {" + row + "}");
      String[] words = row.split(" ", 2);
      if (methods.contains("silkkv.v1." + unaryMethod(words[0]))) {
        compare(softly, true, unaryMethod(words[0]), words[1].substring(1, words[1].length() - 1));
      }
    }
    for (String row : OTHER_CALLS.lines().toList()) {
      String[] words = (row + " ").split(" ", 3);
      compare(softly, words[0].equals("="), words[1], words[2]);
    }
    softly.assertAll();
  }

  private static void compare(SoftAssertions softly, boolean same, String method, String request) {
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < SECRETS.size(); i++) {
      if (request.contains("w/")) {
        writeState(i);
      }
      String answer = ask(CLUSTERS.get(i), method, request).replaceAll(NOISE, "");
      softly.assertThat(answer).as("%s %s", method, request).doesNotContain(spellings());
      answers.add(answer);
    }
    if (same) {
      softly.assertThat(answers.get(0)).as("%s %s", method, request).isEqualTo(answers.get(1));
    }
  }

  /** Of the secrets: as text, in hex, and in Base64 at each offset. */
  private static List<String> spellings() {
    List<String> all = new ArrayList<>(SECRETS);
    for (String secret : SECRETS) {
      all.add(HexFormat.of().formatHex(secret.getBytes(UTF_8)));
      for (int from = 0; from < 3; from++) {
        all.add(
            Base64.getEncoder().encodeToString(secret.substring(from, from + 9).getBytes(UTF_8)));
      }
    }
    return all;
  }

  /** Eve's first answer, or her error. */
  private static String ask(SecureNodes cluster, String name, String text) {
    return patiently(() -> {
      MethodDescriptor<Message, Message> method = method(name);
      var type = (PrototypeMarshaller<Message>) method.getRequestMarshaller();
      var call =
          ClientCalls.blockingBidiStreamingCall(
              cluster.channel("eve", 0),
              method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
              CallOptions.DEFAULT);
      try {
        call.write(Protos.parse(text, type.getMessageClass()));
        call.halfClose();
        Message answer = call.read();
        while (answer.equals(WatchResponse.getDefaultInstance())
            || answer.equals(StreamResponse.getDefaultInstance())) {
          answer = call.read();
        }
        return answer.toString();
      } catch (StatusException refusal) {
        return refusal.getStatus() + " " + KvErrors.fromStatus(refusal);
      } finally {
        call.cancel("done", null);
      }
    });
  }

  @SuppressWarnings("unchecked") // all services have protobuf messages
  private static MethodDescriptor<Message, Message> method(String name) throws Exception {
    Class<?> stubs = Class.forName("io.silkkv.v1." + name.replaceFirst("/.*", "Grpc"));
    var service = (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
    return (MethodDescriptor<Message, Message>)
        service.getMethods().stream()
            .filter(method -> method.getFullMethodName().equals("silkkv.v1." + name))
            .findAny()
            .orElseThrow();
  }

  @Test
  void noRouteShowsAKey() throws Exception {
    List.of(0, 1).forEach(DisclosureTest::writeState);
    SecureNodes cluster = CLUSTERS.getFirst();
    try (var http = cluster.http("eve");
        AdminHttp alike =
            AdminHttp.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4096, NodeTls.OFF)) {
      for (String route : alike.routes()) {
        URI uri = URI.create("https://" + cluster.address(0, 2) + route);
        var answer =
            http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.body()).as(route).doesNotContain(spellings());
      }
    }
  }

  /** Locks and moves cause errors that no single call can. The node quotes keys in their texts. */
  @Test
  void anErrorOfAnyReasonKeepsOnlyTheKeysOfItsCall() {
    KeyRanges own = new KeyRanges(List.of(ByteString.copyFromUtf8("r/")));
    Confinement eve = new Confinement(own, own);
    StreamCall call = Protos.call("get {key: 'r/1'}");
    for (Reason reason : Reason.values()) {
      if (Set.of(Reason.PERMISSION_DENIED, Reason.UNRECOGNIZED).contains(reason)) {
        continue;
      }
      List<ErrorDetail> errors = new ArrayList<>();
      for (String secret : List.of("clinic/ada", "clinic/" + "grace".repeat(100))) {
        ByteString key = ByteString.copyFromUtf8(secret);
        ShardMap map =
            ShardMap.initial(
                new UUID(1, 1), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of(key));
        ErrorDetail error = KvErrors.refused(reason, "from " + KeyText.show(key) + " is locked");
        errors.add(eve.masked(KvErrors.withCurrentShards(error, map.shards()), call, map));

        ErrorDetail ofOwnKey = KvErrors.refused(reason, "key \"r/1\" is locked");
        assertThat(eve.masked(ofOwnKey, call, map)).isEqualTo(ofOwnKey);
      }
      assertThat(errors.get(0)).isEqualTo(errors.get(1));
    }
  }

  @Test
  void aFenceOfAUserWithoutReadKeepsALateWriteOut() {
    String session = SESSION.formatted(2);
    for (int i = 0; i < SECRETS.size(); i++) {
      writeState(i);
      ask(CLUSTERS.get(i), "Kv/Write", session + FENCE);
      ask(CLUSTERS.get(i), "Kv/Write", session + "mutations {put {key: 'w/1' value: 'late'}}");
    }

    var kv = KvGrpc.newBlockingStub(CLUSTERS.getFirst().channel("root", 0));
    assertThat(kv.get(Protos.call("get {key: 'w/1'}").getGet()).getValue().toStringUtf8())
        .isEqualTo(SECRETS.getFirst());
  }
}
