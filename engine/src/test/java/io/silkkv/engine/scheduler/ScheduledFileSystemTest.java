package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ScheduledFileSystemTest {
  private static final Path FILE = Path.of("/data/file");
  private static final int BYTES = 300_000;

  private final byte[] content = new byte[BYTES];
  private final IoScheduler scheduler =
      IoScheduler.fixed(
          "fixed", 1L << 40, new MemFileSystem(), System::nanoTime, new SplittableRandom(1));
  private final FileSystem files = scheduler.files();

  ScheduledFileSystemTest() throws Exception {
    files.createDirectories(FILE.getParent());
    new SplittableRandom(2).nextBytes(content);
  }

  private IoStatistics.Requests statistics(IoClass why) {
    return scheduler.statistics().requests().stream()
        .filter(requests -> requests.why() == why)
        .findFirst()
        .orElseThrow();
  }

  private void write(IoClass why) throws Exception {
    try (WritableFile file = files.create(FILE, why)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      file.write(bytes);
      assertThat(bytes.hasRemaining()).isFalse();
      assertThat(file.size()).isEqualTo(BYTES);
      file.sync();
    }
  }

  @Test
  void internalWritesAskForTokensInPieces() throws Exception {
    write(IoClass.DEEP);
    assertThat(statistics(IoClass.DEEP).requests()).isEqualTo(3);
    assertThat(statistics(IoClass.DEEP).bytes()).isEqualTo(BYTES);
    assertThat(files.size(FILE)).isEqualTo(BYTES);
  }

  @Test
  void aDeletionThatIsAJobAsksToo() throws Exception {
    write(IoClass.LOG);
    files.link(FILE, FILE.resolveSibling("other"));
    files.delete(FILE);
    assertThat(statistics(IoClass.DELETE).requests()).isZero();
    IoJob job = scheduler.begin(new IoJob.Description(IoClass.DELETE, 0, 0, () -> 0, () -> false));
    files.delete(FILE.resolveSibling("other"));
    scheduler.end(job);
    assertThat(statistics(IoClass.DELETE).requests()).isEqualTo(1);
    assertThat(statistics(IoClass.DELETE).bytes()).isLessThan(BYTES / 100);
    assertThat(files.list(FILE.getParent())).isEmpty();
  }

  @Test
  void othersPass() throws Exception {
    write(IoClass.LOG);
    assertThat(scheduler.statistics().requests())
        .allSatisfy(requests -> assertThat(requests.requests()).isZero());
  }

  @Test
  void internalReadsAskForTokensWhereThePolicyLimitsThem() throws Exception {
    write(IoClass.LOG);
    PriorityTokenPolicy ledger = new PriorityTokenPolicy(true, 0);
    ledger.setRates(Rates.both(1L << 40), 0);
    IoLimiter<PriorityTokenPolicy> limiter =
        new IoLimiter<>(ledger, System::nanoTime, Long.MAX_VALUE);
    IoScheduler limiting = IoScheduler.of("test", files, limiter, System::nanoTime);
    try (ReadableFile file = limiting.files().open(FILE)) {
      ByteBuffer target = ByteBuffer.allocate(200_000);
      file.read(50_000, target, IoClass.L0);
      assertThat(target.array()).isEqualTo(Arrays.copyOfRange(content, 50_000, 250_000));
      file.read(0, ByteBuffer.allocate(1_000), IoClass.CLIENT_READ);
      assertThatThrownBy(() -> file.read(BYTES - 10, ByteBuffer.allocate(20), IoClass.L0))
          .isInstanceOf(EOFException.class);
    }
    assertThat(limiter.statistics())
        .filteredOn(requests -> requests.requests() > 0)
        .singleElement()
        .satisfies(requests -> {
          assertThat(requests.why()).isEqualTo(IoClass.L0);
          assertThat(requests.bytes()).isEqualTo(200_020);
          assertThat(requests.requests()).isEqualTo(3);
        });
  }

  @Test
  void flushesOfANodeThatStopsWaitForNobody() throws Exception {
    FileSystem disk = new MemFileSystem();
    disk.createDirectories(FILE.getParent());
    IoScheduler slow =
        IoScheduler.fixed("fixed", 1_000, disk, System::nanoTime, new SplittableRandom(3));
    slow.freeFlushes();
    // At its rate this would take five minutes.
    try (WritableFile file = slow.files().create(FILE, IoClass.FLUSH)) {
      file.write(ByteBuffer.wrap(content));
      assertThat(file.size()).isEqualTo(BYTES);
    }
  }
}
