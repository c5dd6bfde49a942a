package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A host with eight CPUs, of which three are idle. The process uses a tenth of one. */
class CgroupCpuTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir private Path root;
  private long now;

  @BeforeEach
  void host() throws IOException {
    write("proc/stat", "cpu  1 2\n" + "cpu0 1 2\n".repeat(8));
    write("proc/self/status", "Cpus_allowed:\tffffffff,ffffffff\nCpus_allowed_list:\t0-63");
    write("proc/self/cgroup", "0::/pod/node");
    write("proc/self/mountinfo", "1 0 0:1 / /cg rw shared:4 - cgroup2 cgroup2 rw");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text + "\n");
  }

  private CgroupCpu allowance() {
    CpuClock machine = new CpuClock(() -> now / 10, () -> 0, () -> 0, () -> 3 * now, () -> 0);
    CgroupCpu allowance = new CgroupCpu(root, machine, () -> now);
    assertThat(allowance.idle()).isZero();
    return allowance;
  }

  @Test
  void theLowestQuotaCountsWithTheUsageOfItsCgroup() throws IOException {
    write("cg/pod/node/cpu.max", "400000 100000");
    write("cg/pod/cpu.max", "150000 100000");
    write("cg/pod/cpu.stat", "usage_usec 7000000\nuser_usec 1");
    CgroupCpu allowance = allowance();
    now += SECOND;
    write("cg/pod/cpu.stat", "usage_usec 8000000\nuser_usec 1");

    assertThat(allowance.limit()).isEqualTo(1.5);
    assertThat(allowance.idle()).isEqualTo(SECOND / 2);
  }

  @ParameterizedTest
  @CsvSource({"/, /box, /box, 200", "/box, '', /box, 200", "/, /box, /, 400"})
  void version1CountsWhereverItIsMounted(String top, String below, String account, long millis)
      throws IOException {
    write("proc/self/cgroup", "3:cpuset:/\n2:cpuacct:" + account + "\n1:cpu:/box");
    write(
        "proc/self/mountinfo",
        """
        1 0 0:1 TOP /cpu rw - cgroup cgroup rw,cpu
        2 0 0:2 TOP /account rw - cgroup cgroup rw,cpuacct
        """
            .replace("TOP", top));
    write("cpu" + below + "/cpu.cfs_quota_us", "50000");
    write("cpu" + below + "/cpu.cfs_period_us", "100000");
    write("account" + below + "/cpuacct.usage", "0");
    CgroupCpu allowance = allowance();
    now += SECOND;
    write("account" + below + "/cpuacct.usage", "300000000");

    assertThat(allowance.limit()).isEqualTo(0.5);
    assertThat(allowance.idle()).isEqualTo(millis * 1_000_000);
  }

  @ParameterizedTest
  @CsvSource({"max 100000", "800000 100000", "''"})
  void withoutAnEffectiveQuotaTheMachineCountsUntilOneIsSet(String quota) throws IOException {
    write("cg/pod/node/cpu.max", quota);
    CgroupCpu allowance = allowance();
    now += SECOND;
    assertThat(allowance.limit()).isEqualTo(8);
    assertThat(allowance.idle()).isEqualTo(3 * SECOND);

    write("cg/pod/node/cpu.max", "200000 100000");
    write("cg/pod/node/cpu.stat", "usage_usec 0");
    now += 10 * SECOND;
    assertThat(allowance.limit()).isEqualTo(2);
    assertThat(allowance.idle()).isEqualTo(3 * SECOND);
  }

  @Test
  void aProcessThatIsMovedGetsTheQuotaOfItsNewCgroup() throws IOException {
    CgroupCpu allowance = allowance();
    write("cg/small/cpu.max", "3000 20000");
    write("proc/self/cgroup", "0::/small");

    assertThat(allowance.limit()).isEqualTo(8);
    assertThat(allowance.readLimit()).isEqualTo(0.15);
  }

  @Test
  void affinityIsALimitAndOtherSystemsHaveNone() throws IOException {
    write("proc/self/status", "Cpus_allowed:\t1c");
    assertThat(allowance().limit()).isEqualTo(3);
    root = root.resolve("empty");
    assertThat(allowance().limit()).isZero();
  }

  @Test
  @Tag("system")
  @Needs(Tool.ROOT)
  void aRealQuotaOfHalfACpuIsRead() throws Exception {
    String script =
        """
        cd /sys/fs/cgroup
        if [ -f cgroup.controllers ]; then
          groups=silkkv-$$ quota=silkkv-$$/cpu.max
        else
          groups="$(realpath cpu/silkkv-$$ cpuacct/silkkv-$$ | uniq)"
          quota=cpu/silkkv-$$/cpu.cfs_quota_us
        fi
        mkdir $groups
        trap 'rmdir $groups' EXIT
        echo 50000 >$quota
        (for group in $groups; do echo 0 >$group/cgroup.procs; done; exec "$0" "$@")
        """;
    Process process =
        new ProcessBuilder(
                "bash",
                "-ec",
                script,
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                UnderQuota.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** Uses 0.3 s of CPU time in what its clock calls 100 s. */
  static final class UnderQuota {
    private UnderQuota() {}

    public static void main(String[] args) {
      AtomicLong time = new AtomicLong();
      CpuClock clock = CpuClock.system().withinCgroup(time::get);
      long before = clock.idle().getAsLong();
      long end = clock.thread().getAsLong() + 3 * SECOND / 10;
      while (clock.thread().getAsLong() < end) {
        Thread.onSpinWait();
      }
      time.set(100 * SECOND);
      double idleSeconds = (clock.idle().getAsLong() - before) / 1e9;

      assertThat(idleSeconds).isBetween(45.0, 49.75);
      assertThat(new CpuShare(clock, 1).sample(0, 0)).isEqualTo(0.45);
      assertThat(CpuClock.currentLimit().getAsDouble()).isEqualTo(0.5);
    }
  }
}
