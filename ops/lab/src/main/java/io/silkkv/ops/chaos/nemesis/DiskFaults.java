package io.silkkv.ops.chaos.nemesis;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.environment.Disks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Disks that forget, fail, or are full. Each node has one of its own. */
final class DiskFaults {
  private static final int FILL_BYTES = 1 << 20;

  /**
   * How long a node may go on without its disk: it writes all the time, and each write tells it.
   */
  private static final Duration LONGEST_LIFE = Duration.ofSeconds(60);

  /** A node gives a call a minute, and counts no time in which it does not run. */
  private static final Duration LONGEST_HANG = Duration.ofMinutes(3);

  private static final long POLL_MILLIS = 50;

  private DiskFaults() {}

  private static Disks disks(Scene scene) {
    return scene.cluster().disks().orElseThrow();
  }

  /** What was not synced is gone; once in three for all nodes, one shortly after the other. */
  static void powerCut(Scene scene) throws IOException, InterruptedException {
    List<String> victims =
        scene.random().nextInt(3) == 0 ? scene.shuffled() : List.of(scene.victim());
    scene.with(
        victims,
        () -> {
          scene.note("no power for " + victims);
          try {
            for (String victim : victims) {
              // The disk first: a process that is being killed may still write.
              disks(scene).fail(victim);
              scene.cluster().kill(victim);
              disks(scene).mend(victim);
            }
            scene.hold(0, 1_000);
          } finally {
            scene.revive(victims);
          }
        });
  }

  /** Writes wait, while the node goes on answering over the network. */
  static void stalled(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    slowed(scene, victim, "stands still", () -> disks(scene).stall(victim));
  }

  /**
   * Calls do not return until the node has logged one of them, or every other time until it has
   * found its disk dead.
   */
  static void hung(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    boolean forGood = scene.random().nextBoolean();
    scene.with(
        List.of(victim),
        () -> {
          try {
            if (hangUntil(scene, victim, forGood ? "does not answer: the " : "counts as dead after")
                && forGood) {
              // Only now can its threads leave the kernel.
              endsItself(scene, victim);
            }
          } finally {
            scene.revive(List.of(victim));
          }
        });
  }

  /** It is a finding, and false, if the node does not log these words. */
  private static boolean hangUntil(Scene scene, String victim, String words)
      throws IOException, InterruptedException {
    int before = scene.cluster().logged(victim, words).size();
    long began = scene.now();
    try {
      disks(scene).stall(victim);
      while (scene.cluster().logged(victim, words).size() == before) {
        if (scene.now() - began > LONGEST_HANG.toNanos()) {
          scene
              .supervisor()
              .finding("the disk calls of " + victim + " hang, and it does not say so");
          return false;
        }
        Scene.sleep(Duration.ofSeconds(1).toNanos());
      }
      long seconds = Duration.ofNanos(scene.now() - began).toSeconds();
      scene.note("the disk calls of " + victim + " hung for " + seconds + " s");
      return true;
    } finally {
      disks(scene).restoreSpeed(victim);
    }
  }

  static void slow(Scene scene) throws IOException, InterruptedException {
    if (scene.cluster().limits().isPresent()) {
      // A container has a control group already.
      LimitFaults.disk(scene);
      return;
    }
    String victim = scene.victim();
    int requests = 10 << scene.random().nextInt(3);
    slowed(
        scene,
        victim,
        "takes " + requests + " requests a second",
        () -> disks(scene).throttle(victim, scene.cluster().pid(victim), requests));
  }

  private static void slowed(Scene scene, String victim, String how, Scene.Harm harm)
      throws IOException, InterruptedException {
    scene.with(
        List.of(victim),
        () -> {
          scene.note("the disk of " + victim + " " + how);
          try {
            harm.run();
            scene.hold(2_000, 12_000);
          } finally {
            disks(scene).restoreSpeed(victim);
          }
        });
  }

  /** Writes and syncs fail, so the node can promise nothing any more: it must end itself. */
  static void dead(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          try {
            disks(scene).fail(victim);
            endsItself(scene, victim);
          } finally {
            scene.cluster().kill(victim);
            disks(scene).mend(victim);
            scene.revive(List.of(victim));
          }
        });
  }

  /** Waits until a node ends that cannot write any more; it is a finding that it does not. */
  static void endsItself(Scene scene, String victim) throws IOException, InterruptedException {
    long began = scene.now();
    long end = began + LONGEST_LIFE.toNanos();
    while (scene.cluster().isAlive(victim) && scene.now() - end < 0) {
      Scene.sleep(Duration.ofMillis(POLL_MILLIS).toNanos());
    }
    if (scene.cluster().isAlive(victim)) {
      scene.note("the disk of " + victim + " failed, and it went on");
      scene
          .supervisor()
          .finding(victim + " went on for " + LONGEST_LIFE.toSeconds() + " s without its disk");
      return;
    }
    double seconds = (scene.now() - began) / 1e9;
    scene.note(
        String.format(
            Locale.ROOT,
            "the disk of %s failed, and it ended itself after %.1f s",
            victim,
            seconds));
    int code = scene.cluster().exitCode(victim);
    if (code != ExitCode.FAULT) {
      scene
          .supervisor()
          .finding(
              victim
                  + " ended with exit code "
                  + code
                  + " without its disk, not "
                  + ExitCode.FAULT
                  + "\n"
                  + scene.cluster().lastWords(victim));
    }
  }

  /** A file that nobody needs takes all the space of a node's disk. */
  static void full(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          Path filling = scene.cluster().data(victim).orElseThrow().resolve("chaos-filling");
          try {
            long bytes = fill(filling);
            scene.note("the disk of " + victim + " is full, by " + (bytes >> 20) + " MiB");
            scene.hold(5_000, 10_000);
            scene.note(
                scene.cluster().isAlive(victim) ? "the node went on" : "the node ended itself");
          } finally {
            Files.deleteIfExists(filling);
            awaitSound(scene, victim);
            scene.revive(List.of(victim));
          }
        });
  }

  /**
   * Waits until a node flushes again, or has ended because of an error from when its disk was full:
   * it may be about to.
   */
  private static void awaitSound(Scene scene, String victim) throws InterruptedException {
    long end = scene.now() + LONGEST_LIFE.toNanos();
    while (scene.cluster().isAlive(victim) && !flushes(scene, victim)) {
      if (scene.now() - end > 0) {
        scene.supervisor().finding(victim + " neither flushes nor ends after its disk was full");
        return;
      }
      Scene.sleep(Duration.ofMillis(POLL_MILLIS).toNanos());
    }
  }

  private static boolean flushes(Scene scene, String node) {
    try {
      scene.supervisor().admin().flush(scene.cluster().adminAddress(node));
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /**
   * Takes the free space but for some bytes, without writing: zeros would keep a slow volume busy
   * for minutes. Returns the file's size.
   */
  static long allocateAllBut(Path file, long leftBytes) throws IOException, InterruptedException {
    Files.write(file, new byte[0]);
    long bytes = Files.getFileStore(file).getUsableSpace() - leftBytes;
    // It may fail, because the node takes space meanwhile; what it got stays.
    int _ =
        new ProcessBuilder(
                "fallocate", "--length", Long.toString(Math.max(1, bytes)), file.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
    return Files.size(file);
  }

  /** Writes until there is no more space; bytes written. */
  private static long fill(Path file) throws IOException, InterruptedException {
    ByteBuffer zeros = ByteBuffer.allocate(FILL_BYTES);
    long bytes = allocateAllBut(file, FILL_BYTES);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (zeros.limit() > 0) {
        try {
          bytes += channel.write(zeros);
          zeros.rewind();
        } catch (IOException full) {
          // Smaller and smaller pieces, until not one byte fits.
          zeros.limit(zeros.limit() / 2).rewind();
        }
      }
    }
    return bytes;
  }
}
