package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.ratis.log.LogCheck.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LogQuarantineTest {
  private static final Path QUARANTINE = Path.of("/data/shards/7/damaged-log");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private LogFiles log;

  @BeforeEach
  void fullLog() throws IOException {
    disk.createDirectories(QUARANTINE.getParent());
    disk.syncDirectory(Path.of("/data/shards"));
    log = new LogFiles(disk, seeded.random()).usual();
  }

  private static LogCheck repair(MemFileSystem files, long flushed) throws IOException {
    LogCheck check = LogCheck.of(files, LogFiles.LOG, flushed);
    new LogQuarantine(files, LogFiles.LOG, QUARANTINE).take(check);
    return check;
  }

  @Test
  void theValidPartStaysAndTheRestIsKeptAside() throws IOException {
    log.flip("log_120-129", log.size("log_120-129") - 1);

    LogCheck repaired = repair(disk, 105);

    assertThat(repaired.lastIndex()).isEqualTo(128);
    assertThat(LogFiles.names(disk)).containsExactly("log_100-109", "log_110-119", "log_120-128");
    assertThat(disk.list(QUARANTINE)).containsExactly("1-log_120-129", "1-log_inprogress_130");
    LogCheck again = repair(disk, 105);
    assertThat(again.state()).isEqualTo(State.INTACT);
    assertThat(again.lastIndex()).isEqualTo(128);
  }

  @Test
  void filesOfTwoTimesAreKept() throws IOException {
    for (String damaged : List.of("log_inprogress_130", "log_120-129", "log_110-119")) {
      log.flip(damaged, 3);
      repair(disk, 105);
    }
    assertThat(LogFiles.names(disk)).containsExactly("log_100-109");
    assertThat(disk.list(QUARANTINE)).containsExactly("2-log_120-129", "3-log_110-119");
  }

  @Test
  void aCrashAtAnyMomentLeavesALogThatIsRepairedTheSame() throws IOException {
    log.flip("log_110-119", log.size("log_110-119") / 2);
    long last = LogCheck.of(disk, LogFiles.LOG, 105).lastIndex();
    for (int step = 1; ; step++) {
      MemFileSystem copy = disk.crashCloneLosingAll();
      FaultInjectingFileSystem crashing = new FaultInjectingFileSystem(copy);
      crashing.crashAtMutation(step);
      LogCheck check = LogCheck.of(copy, LogFiles.LOG, 105);
      try {
        new LogQuarantine(crashing, LogFiles.LOG, QUARANTINE).take(check);
        assertThat(step).isGreaterThan(6);
        return;
      } catch (IOException crashed) {
        assertThat(crashing.crashed()).isTrue();
      }
      for (int i = 0; i < 10; i++) {
        MemFileSystem after = copy.crashClone(seeded.random());
        repair(after, 105);
        LogCheck found = LogCheck.of(after, LogFiles.LOG, 105);
        assertThat(found.state()).as("step %d", step).isEqualTo(State.INTACT);
        assertThat(found.lastIndex()).isEqualTo(last);
        assertThat(LogFiles.names(after)).isNotEmpty();
      }
    }
  }

  @Test
  void aCrashNeverCostsEntriesThatAreNotDamaged() throws IOException {
    log.flip("log_110-119", log.size("log_110-119") / 2);
    for (int step = 1; ; step++) {
      MemFileSystem copy = disk.crashCloneLosingAll();
      FaultInjectingFileSystem crashing = new FaultInjectingFileSystem(copy);
      crashing.crashAtMutation(step);
      try {
        LogCheck check = LogCheck.of(copy, LogFiles.LOG, 119);
        new LogQuarantine(crashing, LogFiles.LOG, QUARANTINE).take(check);
        return;
      } catch (IOException crashed) {
        assertThat(crashing.crashed()).isTrue();
      }
      for (int i = 0; i < 10; i++) {
        MemFileSystem after = copy.crashClone(seeded.random());
        assertThat(repair(after, 119).state()).isNotEqualTo(State.DAMAGED);
        assertThat(LogFiles.names(after)).containsExactly("log_120-129", "log_inprogress_130");
      }
    }
  }
}
