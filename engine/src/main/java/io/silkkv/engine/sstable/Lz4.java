package io.silkkv.engine.sstable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.jpountz.lz4.LZ4Factory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The LZ4 library. It unpacks its native code into the temporary directory, and deletes that only
 * at a normal exit of the JVM. So this class deletes the file as soon as it is loaded. Thread-safe.
 */
public final class Lz4 {
  private static final Logger LOG = LoggerFactory.getLogger(Lz4.class);
  private static final Pattern UNPACKED = Pattern.compile("/(liblz4-java-\\d+\\.so)\n");
  private static final LZ4Factory FACTORY = load();

  private Lz4() {}

  /** Native code where that loads, and else Java. */
  public static LZ4Factory factory() {
    return FACTORY;
  }

  private static LZ4Factory load() {
    LZ4Factory factory = LZ4Factory.fastestInstance();
    try {
      // Only what this process has mapped: another one may be about to load its own copy.
      Matcher mapped =
          UNPACKED.matcher(
              Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
      while (mapped.find()) {
        Files.deleteIfExists(Path.of(System.getProperty("java.io.tmpdir", ""), mapped.group(1)));
      }
    } catch (IOException e) {
      // Not Linux. The library itself deletes copies that are an hour old.
      LOG.debug("cannot delete the unpacked LZ4 library", e);
    }
    return factory;
  }
}
