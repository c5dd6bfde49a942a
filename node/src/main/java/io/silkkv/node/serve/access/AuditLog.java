package io.silkkv.node.serve.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Values;
import io.grpc.Status;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.KeyText;
import io.silkkv.router.LoggedKeys;
import io.silkkv.router.Plural;
import io.silkkv.v1.ErrorDetail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JSON lines about admin calls and refusals. Anybody can cause refusals, so they have their own
 * files and a rate limit: they cannot push admin calls out. No call waits for the disk.
 * Thread-safe.
 */
final class AuditLog implements AutoCloseable {
  static final long FILE_BYTES = 8 << 20;
  static final int REFUSALS_PER_SECOND = 200;

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final int OLD_FILES = 3;
  private static final int QUEUE = 4096;
  private static final int TEXT_CHARS = 300;
  private static final int LIST_ITEMS = 16;

  /** Bytes of any other field may be values or hashes. */
  private static final Set<String> KEY_FIELDS =
      Set.of("at", "start", "end", "first_key", "last_key");

  private final Mount files;
  private final Path directory;
  private final long fileBytes;
  private final InstantSource clock;
  private final ExecutorService writer;
  private final AtomicInteger queued = new AtomicInteger();
  private final LongAdder refusals = new LongAdder();
  private final LongAdder dropped = new LongAdder();

  @GuardedBy("this")
  private long second;

  @GuardedBy("this")
  private int refusalsInSecond;

  /** Confined to the writer. */
  private boolean failing;

  /**
   * Who called what.
   *
   * @param via the kind of credentials
   */
  record Origin(String user, String via, String remote, String call, RelayHeaders relaying) {}

  AuditLog(Mount files, Path directory, long fileBytes, InstantSource clock, Platform platform) {
    this.files = files;
    this.writer = platform.pool("silkkv-audit", 1, QUEUE);
    this.directory = directory;
    this.fileBytes = fileBytes;
    this.clock = clock;
  }

  void admin(Origin origin, Value request, Status outcome) {
    String detail = Objects.requireNonNullElse(outcome.getDescription(), "");
    add("admin.log", line(origin, outcome.getCode().name(), detail).putFields("request", request));
  }

  void refused(Origin origin, ErrorDetail refusal) {
    refusals.increment();
    if (mayLogRefusal()) {
      add("refused.log", line(origin, refusal.getReason().name(), refusal.getMessage()));
    } else {
      dropped.increment();
    }
  }

  private synchronized boolean mayLogRefusal() {
    long now = clock.millis() / 1000;
    refusalsInSecond = now == second ? refusalsInSecond + 1 : 1;
    second = now;
    return refusalsInSecond <= REFUSALS_PER_SECOND && queued.get() < QUEUE / 2;
  }

  long refusals() {
    return refusals.sum();
  }

  long dropped() {
    return dropped.sum();
  }

  private Struct.Builder line(Origin origin, String outcome, String detail) {
    Struct.Builder line =
        Struct.newBuilder()
            .putFields("time", text(clock.instant().truncatedTo(ChronoUnit.MILLIS)))
            .putFields("user", text(origin.user()))
            .putFields("via", text(origin.via()))
            .putFields("remote", text(origin.remote()))
            .putFields("call", text(origin.call()));
    RelayHeaders relaying = origin.relaying();
    if (!relaying.target().isEmpty()) {
      line.putFields("target", text(relaying.target()));
    }
    if (!relaying.relay().isEmpty()) {
      line.putFields("relayed_by", text(relaying.relay()))
          .putFields("relayed_from", text(relaying.from()));
    }
    return line.putFields("outcome", text(outcome))
        .putFields("detail", text(LoggedKeys.concealIn(detail)));
  }

  /** What may be logged of a request: it is short, and has no values and no secrets. */
  static Value summary(Object request) {
    return summary("", request);
  }

  private static Value summary(String name, Object value) {
    if (value instanceof Message message) {
      Struct.Builder fields = Struct.newBuilder();
      message
          .getAllFields()
          .forEach(
              (field, each) -> fields.putFields(field.getName(), summary(field.getName(), each)));
      return Values.of(fields.build());
    }
    if (value instanceof List<?> list) {
      return list.size() > LIST_ITEMS
          ? text(list.size() + " items")
          : Values.of(list.stream().map(each -> summary(name, each)).toList());
    }
    if (value instanceof ByteString bytes) {
      String shown = KeyText.format(bytes.substring(0, Math.min(bytes.size(), TEXT_CHARS + 1)));
      if (KEY_FIELDS.contains(name)) {
        return text(LoggedKeys.conceal(shown));
      }
      // An auditor must see exactly what was granted.
      return text(name.equals("prefix") ? shown : Plural.of(bytes.size(), "byte"));
    }
    return value instanceof Boolean flag ? Values.of(flag) : text(value);
  }

  private static Value text(Object value) {
    return Values.of(brief(value.toString()));
  }

  /** A caller's input, fit for a log or a message. */
  static String brief(String input) {
    return Token.redact(
        input.length() > TEXT_CHARS ? input.substring(0, TEXT_CHARS) + "..." : input);
  }

  private void add(String name, Struct.Builder line) {
    try {
      writer.execute(() -> append(directory.resolve(name), line));
      queued.incrementAndGet();
    } catch (RejectedExecutionException e) {
      dropped.increment();
    }
  }

  /** Opens the file each time, so that an operator may move it away. */
  private void append(Path file, Struct.Builder line) {
    queued.decrementAndGet();
    try {
      String json = JsonFormat.printer().omittingInsignificantWhitespace().print(line);
      if (files.exists(file) && files.size(file) >= fileBytes) {
        rotate(file);
      }
      files.append(file, (json + "\n").getBytes(UTF_8));
      failing = false;
    } catch (IOException e) {
      dropped.increment();
      if (!failing) {
        LOG.warn("The audit log cannot be written: {}", e.toString());
      }
      failing = true;
    }
  }

  private void rotate(Path file) throws IOException {
    for (int age = OLD_FILES - 1; age >= 0; age--) {
      if (files.exists(aged(file, age))) {
        files.rename(aged(file, age), aged(file, age + 1));
      }
    }
  }

  private static Path aged(Path file, int age) {
    return age == 0 ? file : file.resolveSibling(file.getFileName() + "." + age);
  }

  @Override
  public void close() {
    writer.shutdown();
    Threads.awaitEnd(writer);
  }
}
