package io.silkkv.node.platform.latency;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.router.Routing;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call for the {@link SlowLog}.
 *
 * @param kind what it turned out to be
 * @param outcome why it failed; null if it did not
 */
public record SlowCall(
    StreamCall call, Enum<?> kind, Origin origin, @Nullable Reason outcome, Breakdown waits) {
  /**
   * Where a call comes from and goes to. What is unknown is empty or 0.
   *
   * @param client the address of the client, or of the node that has forwarded the call
   */
  public record Origin(long shardId, String client, String user, String traceId) {}

  /** What cannot stand in a line without quotes, which are for the key alone. */
  private static final Pattern UNSAFE = Pattern.compile("[^\\w.:@\\[\\]-]");

  private static final int KEY_BYTES = 64;

  /** In logfmt. It has the call's first key, no value, and only the stages that took time. */
  String line(Instant answered) {
    List<ByteString> keys = keys(call);
    StringBuilder line = new StringBuilder("time=").append(answered);
    line.append(" call=").append(lowercase(call.getCallCase()));
    line.append(" class=").append(lowercase(kind));
    if (!keys.isEmpty()) {
      line.append(" key=").append(quoted(keys.get(0)));
    }
    if (keys.size() > 1) {
      line.append(" keys=").append(keys.size());
    }
    line.append(" request_bytes=").append(call.getSerializedSize());
    line.append(" outcome=").append(outcome == null ? "ok" : lowercase(outcome));
    long rest = TimeUnit.NANOSECONDS.toMicros(waits.totalNanos());
    append(line, "total", rest);
    for (Stage stage : Stage.ALL) {
      long micros = TimeUnit.NANOSECONDS.toMicros(waits.nanos(stage));
      if (stage != Stage.OTHER && micros > 0) {
        append(line, stage.label(), micros);
        rest -= micros;
      }
    }
    append(line, Stage.OTHER.label(), rest);
    appendName(line, "shard", origin.shardId == 0 ? "" : Long.toString(origin.shardId));
    appendName(line, "client", origin.client);
    appendName(line, "user", origin.user);
    appendName(line, "trace", origin.traceId);
    return line.toString();
  }

  private static void appendName(StringBuilder line, String field, String name) {
    if (!name.isEmpty()) {
      String shown = name.substring(0, Math.min(name.length(), KEY_BYTES));
      line.append(' ').append(field).append('=').append(UNSAFE.matcher(shown).replaceAll("_"));
    }
  }

  /** The keys that a call names. */
  public static List<ByteString> keys(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> List.of(call.getGet().getKey());
      case BATCH_GET -> call.getBatchGet().getKeysList();
      case WRITE -> Routing.keys(call.getWrite()).distinct().toList();
      case SCAN -> List.of(call.getScan().getStart());
      case ESTIMATE -> List.of(call.getEstimate().getRange().getStart());
      case COMMIT -> Routing.keys(call.getCommit()).distinct().toList();
      case SNAPSHOT_GET -> call.getSnapshotGet().getKeysList();
      case PART -> Routing.keys(call.getPart().getWrite()).distinct().toList();
      case READ_INDEX, OPEN_VIEW, PIN, RELEASE_VIEW, CALL_NOT_SET -> List.of();
    };
  }

  private static String quoted(ByteString key) {
    String text = KeyText.format(key.substring(0, Math.min(key.size(), KEY_BYTES)));
    return '"' + text.replace("\"", "\\x22") + (key.size() > KEY_BYTES ? "...\"" : "\"");
  }

  private static String lowercase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static void append(StringBuilder line, String name, long micros) {
    line.append(' ').append(name).append("_ms=").append(BigDecimal.valueOf(micros, 3));
  }
}
