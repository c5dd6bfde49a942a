package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.NativeLibraries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A library loads once per process, so each test starts one. A missing temporary directory stands
 * for one that is mounted noexec, which only root could make.
 */
class NativeLibrariesTest {
  @TempDir Path directory;

  /** COMPRESSION [FALLBACK]: writes a compressed table and reads it. */
  static final class RoundTrip {
    public static void main(String[] args) {
      if (args.length > 1) {
        System.out.println("loaded from " + NativeLibraries.load(Path.of(args[1])));
      }
      TierCompression compression = TierCompression.all(Compression.valueOf(args[0]));
      EngineOptions options =
          EngineFixture.TINY.toBuilder().set(EngineOption.COMPRESSION, compression).build();
      try (EngineFixture fixture = new EngineFixture(new MemFileSystem(), options)) {
        fixture.put("key", "v".repeat(1000));
        fixture.rotate("").join();
        System.out.println("read " + fixture.get("key").length());
      }
      // As a node ends: no file is deleted at the exit.
      Runtime.getRuntime().halt(0);
    }

    private RoundTrip() {}
  }

  @Test
  void lz4NeedsNoNativeLibrary() throws Exception {
    assertThat(run("LZ4")).contains("read 1000");
  }

  @Test
  void librariesLoadFromTheFallbackAndLeaveNothingThere() throws Exception {
    Path fallback = Files.createDirectory(directory.resolve("data"));

    assertThat(run("ZSTD", fallback.toString())).contains("loaded from " + fallback, "read 1000");
    assertThat(fallback).isEmptyDirectory();
  }

  @Test
  void withoutAnyDirectoryTheStartFailsWithTheRemedy() throws Exception {
    String fallback = directory.resolve("data").toString();

    assertThat(run("ZSTD", fallback))
        .contains("NativeLibraryException", fallback, "-Djava.io.tmpdir=DIRECTORY");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aProcessLeavesNoLibraryBehindAndSparesThoseOfOthers() throws Exception {
    Path temporary = Files.createDirectory(directory.resolve("temporary"));
    Files.createFile(temporary.resolve("liblz4-java-1.so"));

    assertThat(run("LZ4")).contains("read 1000");
    assertThat(run("ZSTD", directory.toString())).contains("read 1000");

    assertThat(temporary.toFile().list()).containsExactly("liblz4-java-1.so");
  }

  private String run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Djava.io.tmpdir=" + directory.resolve("temporary"));
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), RoundTrip.class.getName()));
    command.addAll(List.of(arguments));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
