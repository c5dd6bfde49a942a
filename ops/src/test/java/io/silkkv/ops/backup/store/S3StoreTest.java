package io.silkkv.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * A server on loopback that stalls and fails on request. A slow machine can only add attempts: the
 * timeout runs on a clock that pauses alone advance.
 */
class S3StoreTest {
  private static final Duration IDLE_LIMIT = Duration.ofMillis(150);
  private static final Map<String, String> KEY =
      Map.of("AWS_ACCESS_KEY_ID", "key", "AWS_SECRET_ACCESS_KEY", "secret");
  private static final byte[] LISTING =
      """
      <ListBucketResult><Contents><Key>files/a</Key><Size>7</Size>\
      <LastModified>2030-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>\
      """
          .getBytes(UTF_8);

  /** More than the socket buffers of both sides hold. */
  private static final int LARGE_BYTES = 24 << 20;

  private interface Answer {
    void give(HttpExchange exchange) throws IOException;
  }

  @TempDir Path dir;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> testOver = new CompletableFuture<>();
  private final Queue<Answer> faults = new ConcurrentLinkedQueue<>();
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final AtomicLong pausedNanos = new AtomicLong();
  private volatile Answer usual = this::serve;
  private volatile byte[] object = new byte[0];
  private HttpServer server;
  private S3Store store;

  @BeforeEach
  void start() throws IOException {
    // The SDK's default chains would ask the cloud's metadata address.
    System.setProperty("aws.disableEc2Metadata", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Answer fault = faults.poll();
            (fault == null ? usual : fault).give(exchange);
          }
        });
    server.start();
    store = connect(IDLE_LIMIT, System::nanoTime);
  }

  private S3Store connect(Duration idleLimit, LongSupplier nanoTime) {
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    return new S3Store(
        S3Location.parse("s3://bucket", endpoint, null, Map.of()).withKmsKey("alias/backups"),
        KEY,
        dir,
        nanoTime,
        new StoreRetries(
            Duration.ofSeconds(10), pausedNanos::get, pausedNanos::addAndGet, notices::add),
        idleLimit);
  }

  @AfterEach
  void stop() {
    testOver.complete(null);
    store.close();
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void anUploadThatStallsInItsBodyOrItsAnswerIsSentAgain() throws IOException {
    byte[] content = random(LARGE_BYTES);
    reach();
    faults.add(exchange -> testOver.join());
    faults.add(exchange -> {
      exchange.getRequestBody().readAllBytes();
      testOver.join();
    });

    store.put("files/a", content);
    assertThat(object).isEqualTo(content);
    assertThat(notices).singleElement().asString().contains("an upload made no progress for");
  }

  @Test
  void anUploadThatMovesMayTakeLongerThanAnyLimit() throws IOException {
    AtomicLong nanos = new AtomicLong();
    store.close();
    store = connect(IDLE_LIMIT, nanos::get);
    reach();
    usual =
        exchange -> {
          // Time passes with each MiB. The real pause makes the watch look at that clock.
          while (exchange.getRequestBody().readNBytes(1 << 20).length > 0) {
            nanos.addAndGet(IDLE_LIMIT.toNanos() / 6);
            LockSupport.parkNanos(IDLE_LIMIT.toNanos() / 6);
          }
          exchange.sendResponseHeaders(200, -1);
        };

    store.put("files/a", random(LARGE_BYTES));
    assertThat(nanos.get()).isGreaterThan(3 * IDLE_LIMIT.toNanos());
    assertThat(notices).noneMatch(notice -> notice.contains("no progress"));
  }

  @Test
  void anUploadNamesItsKmsKey() throws IOException {
    reach();
    List<String> headers = new CopyOnWriteArrayList<>();
    usual =
        exchange -> {
          headers.add(exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption"));
          headers.add(
              exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption-aws-kms-key-id"));
          serve(exchange);
        };

    store.put("locks/a", new byte[0]);

    assertThat(headers).containsOnly("aws:kms", "alias/backups");
  }

  @Test
  void aDownloadThatStallsGoesOnWhereItStood() throws IOException {
    object = random(100_000);
    reach();
    faults.add(exchange -> testOver.join());
    faults.add(exchange -> stallHalfway(exchange, object));

    try (InputStream in = store.open("files/a")) {
      assertThat(in.readAllBytes()).isEqualTo(object);
    }
    assertThat(faults).isEmpty();
  }

  @Test
  void listingsAndDeletesThatStallAreSentAgain() throws IOException {
    reach();
    faults.addAll(
        List.of(exchange -> testOver.join(), exchange -> stallHalfway(exchange, LISTING)));
    assertThat(store.list("files")).map(ObjectStore.Item::name).containsExactly("a");

    object = new byte[1];
    faults.addAll(List.of(exchange -> testOver.join(), exchange -> testOver.join()));
    store.delete("files/a");
    assertThat(object).isEmpty();
  }

  @Test
  void anOutageIsWaitedOutUntilTheTimeout() throws IOException {
    reach();
    usual = exchange -> exchange.sendResponseHeaders(pausedNanos.get() < 2e8 ? 502 : 204, -1);
    store.delete("files/a");

    usual = exchange -> exchange.sendResponseHeaders(502, -1);
    assertThatThrownBy(() -> store.delete("files/a"))
        .isInstanceOf(OutageException.class)
        .hasMessageContaining("gave up after 8 tries");
    long paused = pausedNanos.get();
    assertThatThrownBy(() -> store.delete("locks/a")).isInstanceOf(OutageException.class);
    assertThat(pausedNanos).hasValue(paused);
  }

  @Test
  void aDownloadDoesNotGoOnInAnotherUpload() throws IOException {
    store.close();
    store = connect(Duration.ofMinutes(1), System::nanoTime);
    object = random(100_000);
    reach();
    faults.add(exchange -> {
      exchange.getResponseHeaders().add("ETag", "\"first\"");
      exchange.sendResponseHeaders(200, object.length);
      exchange.getResponseBody().write(object, 0, object.length / 2);
      exchange.getResponseBody().flush();
      throw new IOException("the connection breaks");
    });
    usual =
        exchange -> {
          if ("\"first\"".equals(exchange.getRequestHeaders().getFirst("If-Match"))) {
            exchange.sendResponseHeaders(412, -1);
          } else {
            serve(exchange);
          }
        };

    try (InputStream in = store.open("files/a")) {
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("was replaced during its download");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"RequestTimeout", "BadDigest", "IncompleteBody", "KMS.ThrottlingException"})
  void anUploadIsSentAgainAfterABadRequestThatMayPass(String code) throws IOException {
    byte[] error = ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8);
    Answer refusal =
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(400, error.length);
          exchange.getResponseBody().write(error);
        };
    reach();
    faults.addAll(List.of(refusal, refusal, refusal));

    store.put("files/a", new byte[3]);
    assertThat(object).hasSize(3);
  }

  @Test
  void aServerThatNeverAnsweredAndARefusalGetNoRetry() throws IOException {
    store.close();
    store = connect(Duration.ofMinutes(1), System::nanoTime);
    usual = exchange -> exchange.sendResponseHeaders(502, -1);
    assertThatThrownBy(() -> store.list("files")).hasMessageContaining("answers 502");

    usual = this::serve;
    reach();
    usual = exchange -> exchange.sendResponseHeaders(403, -1);
    assertThatThrownBy(() -> store.list("files")).isInstanceOf(FileSystemException.class);
    assertThat(pausedNanos).hasValue(0);
  }

  @Test
  void aLookupOfCredentialsThatHangsEnds() {
    AwsCredentialsProvider hanging =
        () -> {
          testOver.join();
          return AwsBasicCredentials.create("key", "secret");
        };
    try (StallLimit stalls = new StallLimit()) {
      assertThatThrownBy(() -> S3Credentials.from(hanging, stalls, IDLE_LIMIT))
          .isInstanceOf(OpsException.class)
          .hasMessageContaining("credential_process");
    }
  }

  /** Until the store has answered once, a timeout of a cold JVM is final. */
  private void reach() {
    await().ignoreExceptions().until(() -> store.list("files").size() == 1);
    notices.clear();
  }

  private void serve(HttpExchange exchange) throws IOException {
    if (!exchange.getRequestMethod().equals("GET")) {
      object = exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    byte[] body = exchange.getRequestURI().getQuery() == null ? object : LISTING;
    String range = exchange.getRequestHeaders().getFirst("Range");
    int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    exchange.sendResponseHeaders(range == null ? 200 : 206, body.length - from);
    exchange.getResponseBody().write(body, from, body.length - from);
  }

  private void stallHalfway(HttpExchange exchange, byte[] body) throws IOException {
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body, 0, body.length / 2);
    exchange.getResponseBody().flush();
    testOver.join();
  }

  private static byte[] random(int bytes) {
    byte[] content = new byte[bytes];
    new Random(1).nextBytes(content);
    return content;
  }
}
