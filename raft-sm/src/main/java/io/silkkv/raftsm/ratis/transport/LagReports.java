package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.group.ApplyLag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/**
 * Adds a follower's {@link ApplyLag.Report} to its replies: to that of each heartbeat, and to any
 * other if the report has changed. Ratis skips the field. Thread-safe.
 *
 * <pre>
 * field 1000 of AppendEntriesReplyProto, repeated = appliedIndex:varint lagMillis:varint bytesPerSecond:varint
 *     (shardId:varint writeRate:varint)*
 * </pre>
 */
record LagReports(Function<RaftGroupId, @Nullable ApplyLag> lags) {
  private static final int FIELD = 1000;

  static AppendEntriesReplyProto add(ApplyLag.Report report, AppendEntriesReplyProto reply) {
    var field =
        UnknownFieldSet.Field.newBuilder()
            .addVarint(report.appliedIndex())
            .addVarint(report.lagMillis())
            .addVarint(report.bytesPerSecond());
    report.writeRates().forEach((shardId, rate) -> field.addVarint(shardId).addVarint(rate));
    return reply.toBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(FIELD, field.build()).build())
        .build();
  }

  /** Null if the reply has none. */
  static ApplyLag.@Nullable Report read(AppendEntriesReplyProto reply) {
    List<Long> numbers = reply.getUnknownFields().getField(FIELD).getVarintList();
    if (numbers.size() < 3) {
      return null;
    }
    Map<Long, Long> writeRates = new HashMap<>();
    for (int i = 3; i + 1 < numbers.size(); i += 2) {
      writeRates.put(numbers.get(i), numbers.get(i + 1));
    }
    return new ApplyLag.Report(numbers.get(0), numbers.get(1), numbers.get(2), writeRates);
  }

  /** The leader's side: a follower has replied. */
  void heard(RaftGroupId group, RaftPeerId follower, AppendEntriesReplyProto reply) {
    ApplyLag.Report report = read(reply);
    ApplyLag lag = report == null ? null : lags.apply(group);
    if (report != null && lag != null) {
      lag.heard(follower.toString(), report);
    }
  }

  Reporter newReporter(RaftGroupId group) {
    return new Reporter(() -> lags.apply(group));
  }

  /** The follower's side, for one group on one connection. */
  static final class Reporter {
    private final Supplier<@Nullable ApplyLag> lag;

    /** The last report. */
    private volatile ApplyLag.@Nullable Report told;

    private Reporter(Supplier<@Nullable ApplyLag> lag) {
      this.lag = lag;
    }

    AppendEntriesReplyProto addTo(AppendEntriesReplyProto reply) {
      ApplyLag known = lag.get();
      ApplyLag.Report report = known == null ? null : known.own();
      if (report == null || (!reply.getIsHearbeat() && report.equals(told))) {
        return reply;
      }
      told = report;
      return add(report, reply);
    }
  }
}
