package io.silkkv.router.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;

/** Netty's bundled BoringSSL crashes the JVM where the C library is musl, as on Alpine. */
public final class Musl {
  private Musl() {}

  /**
   * Makes a Netty use the JDK's TLS there, unless the application has chosen. Call it before that
   * Netty's first use of TLS.
   *
   * @param netty its package
   */
  public static void avoidBoringSsl(String netty) {
    avoidBoringSsl(netty, Path.of("/proc/self/maps"), System.getProperties());
  }

  /**
   * @param maps lists the files that this process has mapped
   */
  static void avoidBoringSsl(String netty, Path maps, Properties system) {
    try (Stream<String> lines = Files.lines(maps, StandardCharsets.ISO_8859_1)) {
      if (lines.anyMatch(line -> line.contains("/ld-musl-"))) {
        system.putIfAbsent(netty + ".handler.ssl.noOpenSsl", "true");
      }
    } catch (IOException | UncheckedIOException notLinux) {
      return;
    }
  }
}
