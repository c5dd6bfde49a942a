package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.volume.VolumeStatistics;
import io.silkkv.node.serve.ready.NodeState;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.Reason;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Leaders that answer, but refuse writes or wait for a disk call. */
class StuckLeaderTest extends SettingsFixture {
  private static final String SMALL_MEMTABLES = "engine.memtable-bytes=4KiB";
  private static final Duration FOR_GOOD = Duration.ofHours(1);
  private static final Path TABLE = SimulatedMount.DATA.resolve("7.sst");

  private static NodeState state(SimulatedNode node) {
    return node.running().orElseThrow().core().state();
  }

  private boolean hasMoved() {
    return cluster.leaderOf(DATA).filter(now -> !now.equals(leader)).isPresent();
  }

  private void writeUntilRefused() {
    timeUntil(() -> call(putOf("key", noise(2_000))).getError().getReason() == Reason.OVERLOADED);
  }

  private void seconds(int count) {
    world.run(Duration.ofSeconds(count));
  }

  @Test
  void aLeaderWhoseFlushesStandStillGivesUpTheLeadershipUntilTheyGoOn() {
    startThree(SMALL_MEMTABLES);
    leader.stallJobs(JobPool.FLUSH, Duration.ofSeconds(100));
    writeUntilRefused();

    assertThat(timeUntil(this::hasMoved)).isLessThan(Duration.ofSeconds(6));
    assertThat(state(leader).verdict().getSlow()).isEqualTo("writes");
    assertThat(state(leader).verdict().getDetail()).contains("behind in group 2");
    for (int i = 0; i < 20; i++) {
      seconds(4);
      succeed(putOf("key", noise(2_000)));
      assertThat(hasMoved()).isTrue();
    }
    assertThat(state(leader).ready()).isFalse();

    timeUntil(() -> state(leader).verdict().equals(HealthStatus.getDefaultInstance()));
    assertThat(state(leader).ready()).isTrue();
  }

  @Test
  void theLeadershipStaysWhenAllReplicasAreBehind() {
    startThree(SMALL_MEMTABLES);
    long term = group().term();
    cluster.nodes.forEach(node -> node.stallJobs(JobPool.FLUSH, FOR_GOOD));
    writeUntilRefused();
    seconds(60);

    assertThat(group().term()).isEqualTo(term);
    for (SimulatedNode node : cluster.nodes) {
      assertThat(state(node).verdict().getSlow()).isEmpty();
      assertThat(state(node).ready()).isTrue();
    }
  }

  @Test
  void aLeaderWithAFullDiskGivesUpTheLeadership() {
    startThree();
    leader.fill(SimulatedMount.DATA, SimulatedNode.IN_RESERVE);

    assertThat(timeUntil(this::hasMoved)).isLessThan(Duration.ofSeconds(7));
    seconds(60);
    assertThat(hasMoved()).isTrue();
    assertThat(state(leader).verdict().getDetail()).contains("its disk is full");
    assertThat(state(leader).ready()).isTrue();
  }

  @Test
  void aCallThatHangsMovesTheLeadershipIsNamedAndEndsTheNodeAfterAMinute() {
    startThree();
    Host process = up().host();
    leader.hang(TABLE, FOR_GOOD);

    assertThat(timeUntil(this::hasMoved)).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(9));
    assertThat(state(leader).verdict().getDetail()).contains("fsync of " + TABLE);
    assertThat(state(leader).ready()).isFalse();
    succeed(putOf("key", "value"));
    seconds(45);
    assertThat(process.isAlive()).isTrue();
    seconds(20);
    assertThat(process.isAlive()).isFalse();
  }

  @Test
  void aCallThatReturnsInTimeEndsNobody() {
    startOne();
    Host process = up().host();
    leader.hang(TABLE, Duration.ofSeconds(50));
    seconds(10);
    assertThat(state(leader).ready()).isFalse();
    seconds(120);

    assertThat(process.isAlive()).isTrue();
    assertThat(state(leader).ready()).isTrue();
    assertThat(state(leader).disk().slow()).isFalse();
  }

  @Test
  void aPauseOfTheProcessDuringACallIsNoHang() {
    startOne();
    Host process = up().host();
    leader.hang(TABLE, Duration.ofSeconds(303));
    seconds(2);
    process.pause(Duration.ofMinutes(5));
    seconds(305);

    assertThat(process.isAlive()).isTrue();
    assertThat(state(leader).disk().slow()).isFalse();
  }

  @Test
  void aHigherDiskSlowMillisGivesCallsMoreTime() {
    startOne("node.disk-slow-millis=20s");
    Host process = up().host();
    leader.hang(TABLE, FOR_GOOD);
    seconds(15);
    assertThat(state(leader).disk().slow()).isFalse();
    seconds(200);
    assertThat(process.isAlive()).isTrue();
    seconds(50);
    assertThat(process.isAlive()).isFalse();
  }

  @Test
  void aFurtherVolumeIsGivenUpAndEndsTheNodeOnlyIfItStillKeepsAThread() {
    assertThat(outlivesAHang("7.sst", Duration.ofSeconds(90))).isTrue();
    assertThat(outlivesAHang("DISK_PROBE", FOR_GOOD)).isTrue();
    assertThat(outlivesAHang("7.sst", FOR_GOOD)).isFalse();
  }

  private boolean outlivesAHang(String file, Duration time) {
    startThree("node.data-dirs=" + SimulatedMount.TABLES);
    Host process = up().host();
    leader.hang(SimulatedMount.TABLES.resolve("tables").resolve(file), time);
    seconds(70);
    assertThat(state(leader).volumes().get(1).tables().statistics().state())
        .isEqualTo(VolumeStatistics.State.DEAD);
    seconds(70);
    return process.isAlive();
  }
}
