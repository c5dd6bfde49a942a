package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.StreamCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The effects of the settings for a node's disks, health, recording and stop. */
class NodeSettingsTest extends SettingsFixture {
  private static final String TWO_VOLUMES = "node.data-dirs=" + SimulatedMount.TABLES;

  @Test
  void onlyDeletesAreAcceptedWithinTheDiskReserve() {
    startOne();
    succeed(putOf("key", "value"));

    startOne("node.disk-reserve-bytes=2GiB");
    leader.fill(SimulatedMount.DATA, 1L << 30);
    world.run(Duration.ofSeconds(3));
    assertThat(call(putOf("key", "value")).getError().getMessage())
        .contains("node.disk-reserve-bytes");
    Mutation.Builder delete =
        Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(bytes("key")));
    succeed(StreamCall.newBuilder().setWrite(write(delete)));
  }

  @Test
  void aDiskIsTooSlowForLeadersFromDiskSlowMillisOn() {
    assertThat(isSlowWithSyncsOfHalfASecond()).isFalse();
    assertThat(isSlowWithSyncsOfHalfASecond("node.disk-slow-millis=200ms")).isTrue();
  }

  private boolean isSlowWithSyncsOfHalfASecond(String... settings) {
    startOne(settings);
    delay(
        call -> call.operation() == Operation.SYNC && call.path().endsWith("DISK_PROBE"),
        Duration.ofMillis(500));
    world.run(Duration.ofSeconds(10));
    return up().core().state().disk().slow();
  }

  /** The world goes on within some of the leader's file operations. */
  private void delay(Predicate<FaultInjectingFileSystem.Call> slow, Duration time) {
    AtomicBoolean within = new AtomicBoolean();
    leader.failWhen(call -> {
      if (slow.test(call) && within.compareAndSet(false, true)) {
        world.run(time);
        within.set(false);
      }
      return false;
    });
  }

  @Test
  void delaysBelowSlowMillisMarkNoNode() {
    assertThat(verdictOnAStarvedNode()).isEqualTo("cpu");
    assertThat(verdictOnAStarvedNode("node.slow-millis=1s")).isEmpty();
  }

  private String verdictOnAStarvedNode(String... settings) {
    startThree(settings);
    world.run(Duration.ofSeconds(30));
    for (int i = 0; i < 30; i++) {
      up().host().pause(Duration.ofMillis(400));
      world.run(Duration.ofMillis(500));
    }
    return up().core().state().verdict().getSlow();
  }

  @Test
  void aStopGivesUpItsHandoverWithinShutdownMillis() {
    assertThat(timeOfAStopWithoutASuccessor()).isGreaterThan(Duration.ofMillis(700));
    assertThat(timeOfAStopWithoutASuccessor("node.shutdown-millis=300ms"))
        .isLessThan(Duration.ofMillis(600));
  }

  private Duration timeOfAStopWithoutASuccessor(String... settings) {
    startThree(settings);
    succeed(putOf("key", "value"));
    followers().forEach(node -> world.cutRaft(leader.name, node.name));
    Host process = up().host();
    long began = world.now();
    leader.stopGracefully();
    world.runUntil(() -> !process.isAlive());
    return world.since(began);
  }

  @Test
  void roundRobinPlacementTakesTurnsWhateverTheVolumesHold() {
    assertThat(differenceInTables(TWO_VOLUMES)).isGreaterThan(1);
    assertThat(differenceInTables(TWO_VOLUMES, "node.table-placement=round-robin")).isLessThan(2);
  }

  /** Flushes a large file and four small ones, of which none overlaps another. */
  private long differenceInTables(String... settings) {
    startOne(settings);
    awaitTheFirstFlush();
    List<Path> created = new ArrayList<>();
    leader.failWhen(call -> {
      if (call.operation() == Operation.CREATE && call.path().getParent().endsWith("tables")) {
        created.add(call.path());
      }
      return false;
    });
    store(100, i -> noise(500));
    flush();
    for (int i = 0; i < 4; i++) {
      succeed(putOf("z" + i, "value"));
      flush();
    }
    long onTheFirst = created.stream().filter(path -> path.startsWith(SimulatedMount.DATA)).count();
    return Math.abs(onTheFirst - (created.size() - onTheFirst));
  }

  @Test
  void aFrequentlyReadFileGetsACopyUnlessHotCopiesAreOff() {
    String uncached = "engine.block-cache-bytes=1";
    assertThat(volumesReadForOneKey(TWO_VOLUMES, uncached)).isEqualTo(2);
    assertThat(volumesReadForOneKey(TWO_VOLUMES, uncached, "node.hot-copies=false")).isOne();
  }

  private int volumesReadForOneKey(String... settings) {
    startOne(settings);
    store(1, i -> "value");
    flush();
    Set<Path> volumes = new HashSet<>();
    delay(
        call -> {
          boolean table = isTableRead(call);
          if (table) {
            volumes.add(call.path().getName(0));
          }
          return table;
        },
        Duration.ofMillis(100));
    for (long began = world.now(); world.since(began).toSeconds() < 30; ) {
      succeed(getOf(key(0)));
    }
    return volumes.size();
  }

  @Test
  void theRecordingIsOnDiskUnlessItsSizeIsZero() throws IOException {
    assertThat(hasARecording("diagnostics.bytes=64MiB")).isTrue();
    assertThat(hasARecording("diagnostics.bytes=0")).isFalse();
  }

  private boolean hasARecording(String... settings) throws IOException {
    startOne(settings);
    world.run(Duration.ofSeconds(30));
    return up().core().volumes().data().mount().exists(SimulatedMount.DATA.resolve("diagnostics"));
  }
}
