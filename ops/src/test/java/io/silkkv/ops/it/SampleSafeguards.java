package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.GetMarkersRequest;
import io.silkkv.v1.WatchCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A killed node with what release 0.6.0 stores against mistakes: format 2 of {@code FOUNDING},
 * settings that the cluster owns, the demand for credentials, the marker of a backup's destination,
 * and watch tokens from before and after an accepted loss. Stored directories were written with it,
 * so what it writes must not change.
 */
final class SampleSafeguards {
  private static final ClusterRequest CLUSTER = ClusterRequest.exactly(1, 23_400, 1);
  private static final WatchOptions WATCHED = WatchOptions.key("watched");
  private static final int CHECKSUM_OF_RULES = 32;

  /** Certificates without roles. They expire, so each start makes its own. */
  private static final String[] TLS = {"tls.client-auth=required", "access.enforce=false"};

  private final Path dir;
  private final Path data;

  SampleSafeguards(Path root) {
    this.dir = root.resolve("safeguards");
    this.data = dir.resolve("n1/data");
  }

  void write(Launcher build) throws Exception {
    try (TestCluster cluster = TestCluster.start(dir, CLUSTER, build, List.of())) {
      silkkv("settings", "placement.max-shards=77", "--deadline=60", cluster).ends(0, "77");
      Path destination = dir.toRealPath().resolve("backups");
      silkkv("backup", destination, "--deadline=60", cluster).ends(0, "");
      Files.writeString(dir.resolve("backups.place"), destination.toString());
      writeToken(cluster.client(), "before-loss");
      cluster.killAll();
    }
    Path ban = Files.createDirectories(data.resolve("shards/2/vote-ban"));
    Files.createFile(ban.resolve("accept-loss"));
    try (TestCluster cluster = TestCluster.start(dir, CLUSTER.withTls(), build, List.of(TLS))) {
      cluster.client().put("loss/accepted", "logged");
      writeToken(cluster.client(), "after-loss");
      cluster.client().put("watched", "after the token");
      TestCluster.within(TestCluster.START_LIMIT).until(() -> rules().getCredentialsRequired());
      assertKnowsItsDestination(cluster);
      cluster.killAll();
    }
    assertHasTheNewFormats();
  }

  private void writeToken(KvClient client, String name) throws IOException {
    try (KvWatch watch = client.watch(WATCHED)) {
      Files.writeString(dir.resolve(name + ".token"), watch.token().toString());
    }
  }

  private String token(String name) throws IOException {
    return Files.readString(dir.resolve(name + ".token"));
  }

  private AccessRules rules() throws IOException {
    byte[] stored = Files.readAllBytes(data.resolve("ACCESS"));
    return AccessRules.parseFrom(ByteString.copyFrom(stored).substring(CHECKSUM_OF_RULES));
  }

  private void assertHasTheNewFormats() throws IOException {
    assertThat(data.resolve("FOUNDING")).content().startsWith("silkkv-founding 2\n");
    assertThat(new String(Files.readAllBytes(data.resolve("SHARD_MAP")), UTF_8))
        .contains("commanded", "engine.key-versions");
    assertThat(rules())
        .matches(rules -> rules.getCredentialsRequired() && !rules.getEnabled(), "has no roles");
    byte[] token = Base64.getUrlDecoder().decode(token("after-loss"));
    ByteBuffer cursor = ByteBuffer.wrap(token, 1, token.length - 1 - Integer.BYTES);
    assertThat(WatchCursor.parseFrom(cursor).getAcceptedLossesList()).hasSize(1);
  }

  /** Starts the stored node, which must refuse all that it has refused before. */
  void assertWhole() throws Exception {
    assertHasTheNewFormats();
    assertThatThrownBy(() -> start("tls.mode=prefer").close())
        .hasMessageContaining("requires credentials");
    assertThatThrownBy(() -> start("engine.key-versions=false").close())
        .hasMessageContaining("but true in its cluster");

    try (TestCluster cluster = start("placement.max-shards=99")) {
      Map<String, String> root = cluster.credentials().fileVariables();
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() ->
              Invocation.run(root, "placement", "explain", cluster).out().contains("stays 77"));
      assertThat(cluster.admin().map().shards().featureLevel()).isGreaterThanOrEqualTo(9);
      assertKnowsItsDestination(cluster);

      KvClient client = cluster.client();
      WatchOptions before = WATCHED.after(WatchToken.parse(token("before-loss")));
      assertThatThrownBy(() -> client.watch(before))
          .isInstanceOf(KvException.HistoryLost.class)
          .hasMessageContaining("a loss was accepted");
      try (KvWatch watch = client.watch(WATCHED.after(WatchToken.parse(token("after-loss"))))) {
        assertThat(watch.next().changes())
            .extracting(KvChange::version)
            .containsExactly(client.get("watched").orElseThrow().version());
      }
    }
  }

  private TestCluster start(String setting) throws Exception {
    return TestCluster.inThisJvm(dir, CLUSTER.withTls(), TLS[0], TLS[1], setting);
  }

  /** Asks for the place that the destination had when it was written. */
  private void assertKnowsItsDestination(TestCluster cluster) throws IOException {
    byte[] place = Files.readAllBytes(dir.resolve("backups.place"));
    GetMarkersRequest request =
        GetMarkersRequest.newBuilder()
            .setPlace(ByteString.copyFrom(Hashing.sha256().hashBytes(place).asBytes()))
            .build();
    BackupGrpc.BackupBlockingStub node =
        BackupGrpc.newBlockingStub(cluster.admin().channel(cluster.local().spec().address("n1")));
    try (Stream<Path> files = Files.list(dir.resolve("backups/backups"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> name.startsWith(".marker-"))
          .hasSize(1)
          .containsExactlyElementsOf(node.getMarkers(request).getMarkersList());
    }
  }
}
