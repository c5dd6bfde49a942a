package io.silkkv.node.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.Policy;
import io.silkkv.router.placement.PlacementSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSettingsTest {
  private static final Set<String> NODES = Set.of("n1", "n2", "n3");
  private static final ClusterSettings NOTHING = new ClusterSettings(Map.of());

  private static ClusterSettings split(String size) {
    return new ClusterSettings(Map.of("placement.split-bytes", size));
  }

  @Test
  void theDefaultsAreThePlanners() {
    assertThat(NOTHING.get(Setting.CLUSTER_KEEP_TOGETHER)).isEqualTo(Policy.DEFAULT.keepTogether());
    assertThat(NOTHING.get(Setting.CLUSTER_REPLICAS)).isEqualTo(Policy.DEFAULT.replicas());
    assertThat(NOTHING.get(Setting.PLACEMENT_SPLIT_BYTES))
        .isEqualTo(PlacementSettings.DEFAULT.splitBytes());
  }

  private static ClusterSettings of(String setting) {
    String[] parts = setting.split("=", 2);
    return setting.isEmpty() ? NOTHING : new ClusterSettings(Map.of(parts[0], parts[1]));
  }

  /** Nodes from n1 on give these; the others of the three are down. */
  private static ClusterSettings.Agreement hear(ClusterSettings stored, String... given) {
    Map<String, ClusterSettings> byNode = new HashMap<>();
    for (String setting : given) {
      byNode.put("n" + (byNode.size() + 1), of(setting));
    }
    return stored.hear(byNode, NODES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster.replicas=1",
        "cluster.lease-reads=true",
        "cluster.keep-together=none",
        "placement.automatic=false",
        "placement.split-bytes=16KiB",
        "placement.split-load=1",
        "placement.max-shards=1",
        "placement.dead-after-millis=1s",
        "placement.window-millis=1s",
        "placement.rest-millis=0",
        "placement.merge-after-millis=1s"
      })
  void oneNodeChangesNothing(String setting) {
    var heard = hear(NOTHING, "", "", setting);
    assertThat(heard.settings()).isEqualTo(NOTHING);
    assertThat(heard.disputes()).singleElement().asString().contains("on n3", "silkkv settings");
    assertThat(hear(NOTHING, setting).settings()).as("alone").isEqualTo(NOTHING);

    ClusterSettings first = of(setting).founding(NODES);
    assertThat(hear(first, setting, "", "").settings().inForce())
        .as("one founder")
        .isEqualTo(NOTHING.founding(NODES).inForce());
  }

  @ParameterizedTest
  @CsvSource({
    "'', cluster.replicas=2",
    "cluster.replicas=5, cluster.replicas=3",
    "'', cluster.lease-reads=true",
    "'', placement.automatic=false",
    "'', placement.dead-after-millis=7d",
    "'', placement.window-millis=7d"
  })
  void onlyFoundersAndACommandWeaken(String before, String weaker) {
    ClusterSettings stored = of(before);
    assertThat(hear(stored, weaker, weaker, weaker).settings()).isEqualTo(stored);

    ClusterSettings commanded = stored.commanded(of(weaker).texts());
    assertThat(stored.losses(commanded)).hasSize(1);
    assertThat(hear(commanded, before, before, before).settings()).isEqualTo(commanded);

    ClusterSettings waiting = hear(of(weaker).founding(NODES), weaker).settings();
    assertThat(waiting.awaitsFounders()).isTrue();
    ClusterSettings founded = hear(waiting, weaker, weaker).settings();
    assertThat(founded.awaitsFounders()).isFalse();
    assertThat(founded.inForce()).containsAllEntriesOf(of(weaker).texts());
  }

  @Test
  void oneNodeRaisesTheReplicasUnlessAnotherObjects() {
    String five = "cluster.replicas=5";
    assertThat(hear(NOTHING, "", "", five).settings()).isEqualTo(of(five));
    assertThat(hear(NOTHING, "", "cluster.replicas=3", five).settings()).isEqualTo(NOTHING);
  }

  @Test
  void aNodeThatJoinsAtOnceIsNoFounder() {
    ClusterSettings first = of("cluster.replicas=1").founding(Set.of("n1"));
    assertThat(hear(first, "cluster.replicas=1", "", "").settings().get(Setting.CLUSTER_REPLICAS))
        .isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"cluster.replicas=5", "cluster.keep-together=2:/", "placement.split-bytes=1GiB"})
  void allNodesChangeWhatLosesNothing(String setting) {
    var heard = hear(NOTHING, setting, setting, setting);
    assertThat(heard).isEqualTo(new ClusterSettings.Agreement(of(setting), List.of()));
    assertThat(hear(heard.settings(), "", "", "")).isEqualTo(heard);
  }

  @Test
  void equalValuesAgreeHoweverTheyAreWritten() {
    var done = hear(split("1GiB"), "placement.split-bytes=2GiB", "placement.split-bytes=2048MiB");
    assertThat(done.settings().get(Setting.PLACEMENT_SPLIT_BYTES)).isEqualTo(2L << 30);
    assertThat(done.disputes()).isEmpty();
  }

  @Test
  void versionsAreStoredOnceAllNodesHaveTheSame() {
    String kept = "engine.key-versions=true";
    String lost = "engine.key-versions=false";
    assertThat(hear(NOTHING, kept, kept).settings()).isEqualTo(NOTHING);
    assertThat(hear(NOTHING, kept, kept, lost).settings()).isEqualTo(NOTHING);
    NOTHING.admit(of(lost));

    ClusterSettings stored = hear(NOTHING, kept, kept, kept).settings();
    assertThat(hear(stored, lost, lost, lost).settings()).isEqualTo(stored);
    assertThatThrownBy(() -> stored.admit(of(lost))).hasMessageContaining("true in its cluster");

    ClusterSettings without = stored.commanded(of(lost).texts());
    assertThat(stored.losses(without)).singleElement().asString().contains("for good");
    without.admit(of(lost));
    assertThatThrownBy(() -> without.admit(of(kept))).hasMessageContaining("false in its cluster");
    assertThatThrownBy(() -> without.commanded(of(kept).texts())).hasMessageContaining("again");
  }

  @Test
  void aCommandNamesWhatIsWrong() {
    assertThatThrownBy(() -> NOTHING.commanded(Map.of("founders", "n1")))
        .hasMessageContainingAll("'founders'", "cluster.replicas");
    assertThatThrownBy(() -> NOTHING.commanded(Map.of("cluster.replicas", "0")))
        .hasMessageContaining("cluster.replicas=0");
  }

  @Test
  void whatANewerReleaseWroteIsKeptAndNotUsed() {
    var stored = new ClusterSettings(Map.of("placement.split-bytes", "by magic", "new", "1"));
    assertThat(stored.get(Setting.PLACEMENT_SPLIT_BYTES)).isEqualTo(512L << 20);
    assertThat(hear(stored, "", "", "").settings()).isEqualTo(stored);
  }

  @Test
  void aDurationThatMayBeMonthsIsRefusedUnlessItIsStoredAlready() {
    String key = Setting.PLACEMENT_MERGE_AFTER_MILLIS.key();
    assertThatThrownBy(() -> NOTHING.commanded(Map.of(key, "6M")))
        .hasMessageContaining("months or minutes");
    assertThatThrownBy(() -> Configs.with(key + "=6M")).hasMessageContaining("months or minutes");

    ClusterSettings stored = of(key + "=6M");
    assertThat(stored.get(Setting.PLACEMENT_MERGE_AFTER_MILLIS)).isEqualTo(360_000);
    assertThat(stored.inForce()).containsEntry(key, "6m");
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.replicas, 5.0, 5",
    "placement.split-bytes, 1.073741824e+09, 1073741824",
    "placement.rest-millis, 1e2s, 100000",
    "placement.split-bytes, 1.5GiB, 1.5GiB"
  })
  void aNumberIsStoredAsOlderNodesReadIt(String key, String given, String stored) {
    assertThat(NOTHING.commanded(Map.of(key, given)).texts()).containsEntry(key, stored);
    assertThat(ClusterSettings.givenIn(Configs.with(key + "=" + given)).texts())
        .containsEntry(key, stored);
  }
}
