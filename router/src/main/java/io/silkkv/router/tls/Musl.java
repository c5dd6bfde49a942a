package io.silkkv.router.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;

/** Netty's bundled BoringSSL crashes the JVM where the C library is musl, as on Alpine. */
final class Musl {
  /** The SDK's build relocates this text together with Netty. */
  private static final String NO_OPENSSL = "io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl";

  private Musl() {}

  /**
   * Makes gRPC use the JDK's TLS there, unless the application has chosen. Call it before the first
   * channel with TLS is built.
   *
   * @param maps lists the files that this process has mapped
   */
  static void avoidBoringSsl(Path maps, Properties system) {
    try (Stream<String> lines = Files.lines(maps, StandardCharsets.ISO_8859_1)) {
      if (lines.anyMatch(line -> line.contains("/ld-musl-"))) {
        system.putIfAbsent(NO_OPENSSL, "true");
      }
    } catch (IOException | UncheckedIOException notLinux) {
      return;
    }
  }
}
