package io.silkkv.testkit;

import io.silkkv.client.KvClient;
import java.lang.reflect.AnnotatedElement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Runs an {@link EmbeddedSilkKv} for JUnit Jupiter tests.
 *
 * <pre>
 * &#64;RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();
 *
 * &#64;Test
 * void stores(KvClient client) {
 *   client.put("user/1/name", "Ada");
 * }
 * </pre>
 *
 * <p>In a static field or with {@code ExtendWith} on a class, its tests share one node. In an
 * instance field or on a method, each test gets a new one. Parameters of the types {@link KvClient}
 * and {@link EmbeddedSilkKv} are filled in, unless an annotation such as {@code Autowired} or
 * {@code Mock} asks Spring or Mockito for them. A test fails if its node has stopped itself.
 * Thread-safe.
 */
public final class SilkKvExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {
  /** By name, because the kit depends on none of these libraries. */
  private static final Set<String> FOREIGN_INJECTIONS =
      Set.of(
          "org.springframework.beans.factory.annotation.Autowired",
          "org.springframework.beans.factory.annotation.Qualifier",
          "org.springframework.beans.factory.annotation.Value",
          "org.mockito.Mock");

  private final Map<String, String> settings;

  /** Guarded by this. */
  private @Nullable Running running;

  /** The owner is the class or test that started the node, and whose end stops it. */
  private record Running(EmbeddedSilkKv node, String owner) {}

  /** For a node with default settings. */
  public SilkKvExtension() {
    this(Map.of());
  }

  private SilkKvExtension(Map<String, String> settings) {
    this.settings = settings;
  }

  /** A copy whose node has one more setting, such as {@code cluster.shards}. */
  public SilkKvExtension withSetting(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
    return new SilkKvExtension(more);
  }

  /**
   * The running node.
   *
   * @throws IllegalStateException before JUnit has started it
   */
  public synchronized EmbeddedSilkKv node() {
    if (running == null) {
      throw new IllegalStateException(
          "no node runs: annotate the extension's field with @RegisterExtension, and make it static"
              + " if constructors, field initializers or @BeforeAll methods need the node");
    }
    return running.node();
  }

  /** See {@link EmbeddedSilkKv#client}. */
  public KvClient client() {
    return node().client();
  }

  /** See {@link EmbeddedSilkKv#endpoint}. */
  public String endpoint() {
    return node().endpoint();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Optional<String> fault = leave(context);
    if (fault.isPresent()) {
      throw new AssertionError("the embedded SilkKV node has stopped itself: " + fault.get());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    var _ = leave(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    // JUnit fails a test if two extensions offer to fill in one parameter.
    return (type == KvClient.class || type == EmbeddedSilkKv.class)
        && !isInjectedByAnother(parameter.getParameter())
        && !isInjectedByAnother(parameter.getDeclaringExecutable());
  }

  /** An application's own qualifier counts too: it is annotated with one of Spring's. */
  private static boolean isInjectedByAnother(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .flatMap(
            own -> Stream.concat(Stream.of(own), Stream.of(own.annotationType().getAnnotations())))
        .anyMatch(each -> FOREIGN_INJECTIONS.contains(each.annotationType().getName()));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    // The constructor of a class with one instance runs before beforeAll.
    enter(context);
    return parameter.getParameter().getType() == KvClient.class ? client() : node();
  }

  private synchronized void enter(ExtensionContext context) {
    if (running == null) {
      running = new Running(EmbeddedSilkKv.start(settings), context.getUniqueId());
    }
  }

  /** Returns the node's fault. */
  private synchronized Optional<String> leave(ExtensionContext context) {
    Running left = running;
    if (left == null) {
      return Optional.empty();
    }
    Optional<String> fault = left.node().fault();
    if (left.owner().equals(context.getUniqueId())) {
      running = null;
      left.node().close();
    }
    return fault;
  }
}
