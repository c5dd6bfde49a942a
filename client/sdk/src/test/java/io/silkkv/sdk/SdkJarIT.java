package io.silkkv.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.w3c.dom.NodeList;

/** The jar and the pom that applications get. */
class SdkJarIT {
  private static final Path JAR = Path.of(System.getProperty("sdk.jar"));
  private static final String NETTY = "io.silkkv.shaded.io.grpc.netty.shaded.io.netty.";

  @Test
  void noNameInTheJarCanCollideWithTheApplications() throws IOException {
    String papers = "META-INF/(MANIFEST|LICENSE|NOTICE|license/|maven/).*";
    String ours =
        "io/silkkv/(client|shaded)/.*|META-INF/(services/|native/(lib)?)io.silkkv.shaded.*";
    assertThat(files().stream().filter(name -> !name.matches(papers) && !name.matches(ours)))
        .isEmpty();
  }

  @Test
  void thePomBringsNothingThatTheJarCarries() throws Exception {
    NodeList brought =
        (NodeList)
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                    "/project/dependencies/dependency[not(scope='provided' or scope='test'"
                        + " or optional='true')]/artifactId",
                    DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(JAR.resolveSibling("published-pom.xml").toFile()),
                    XPathConstants.NODESET);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < brought.getLength(); i++) {
      names.add(brought.item(i).getTextContent());
    }
    assertThat(names).contains("jspecify").isSubsetOf("jspecify", "slf4j-api");
  }

  /** Deriving the descriptor also checks that each service file names classes of the jar. */
  @Test
  void itIsAModuleWithItsOwnServices() {
    ModuleDescriptor module =
        ModuleFinder.of(JAR).find("io.silkkv.client").orElseThrow().descriptor();
    assertThat(module.provides())
        .extracting(ModuleDescriptor.Provides::service)
        .contains(
            "io.silkkv.shaded.io.grpc.NameResolverProvider",
            "io.silkkv.shaded.io.grpc.LoadBalancerProvider");
  }

  @Test
  void theLicencesOfItsLibrariesAreThere() throws IOException {
    assertThat(files())
        .contains(
            "META-INF/LICENSE",
            "META-INF/NOTICE",
            "META-INF/NOTICE.txt",
            "META-INF/license/LICENSE.protobuf.txt",
            "META-INF/license/LICENSE.boringssl.txt");
  }

  /** Netty would silently take the JDK's slower TLS if its library had the wrong name. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void nettyFindsItsNativeLibraries() throws Exception {
    try (URLClassLoader alone =
        new URLClassLoader(new URL[] {JAR.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
      for (String library : List.of("handler.ssl.OpenSsl", "channel.epoll.Epoll")) {
        assertThat(alone.loadClass(NETTY + library).getMethod("unavailabilityCause").invoke(null))
            .as(library)
            .isNull();
      }
    }
  }

  @Test
  void theApiShowsNoRelocatedType() throws Exception {
    List<String> signatures = new ArrayList<>();
    for (String file : files()) {
      if (file.matches("io/silkkv/client/.*\\.class")) {
        Class<?> type = Class.forName(file.replaceFirst("\\.class$", "").replace('/', '.'));
        assertThat(type.getProtectionDomain().getCodeSource().getLocation())
            .isEqualTo(JAR.toUri().toURL());
        signatures(type).forEach(signatures::add);
      }
    }
    assertThat(signatures)
        .anyMatch(signature -> signature.contains("KvClient.put("))
        .noneMatch(signature -> signature.contains("io.silkkv.shaded"));
  }

  private static Stream<String> signatures(Class<?> type) {
    if (!isVisible(type)) {
      return Stream.empty();
    }
    return Stream.of(
            Stream.of(type.getMethods()).map(Method::toGenericString),
            Stream.of(type.getConstructors()).map(Constructor::toGenericString),
            Stream.of(type.getFields()).map(Field::toGenericString),
            Stream.of(type.getGenericInterfaces()).map(Type::getTypeName))
        .flatMap(some -> some);
  }

  /** The members of an interface are public even where the interface is not. */
  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Modifier.isPublic(type.getModifiers()) && (outer == null || isVisible(outer));
  }

  private static List<String> files() throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      return jar.stream().filter(entry -> !entry.isDirectory()).map(JarEntry::getName).toList();
    }
  }
}
