package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.group.ApplyLag;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;

class LagReportsTest {
  @Test
  void aReportTravelsBehindTheFieldsOfRatis() throws IOException {
    var plain = AppendEntriesReplyProto.newBuilder().setTerm(5).build();
    var report = new ApplyLag.Report(7, 300, 9, Map.of());

    byte[] bytes = LagReports.add(report, plain).toByteArray();

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("1005" + "c03e07" + "c03eac02" + "c03e09");
    assertThat(LagReports.read(AppendEntriesReplyProto.parseFrom(bytes))).isEqualTo(report);
    assertThat(LagReports.read(plain)).isNull();
  }

  @Test
  void writeRatesFollowTheThreeNumbersThatTheLastReleaseReads() throws IOException {
    var report = new ApplyLag.Report(7, 0, 9, Map.of(2L, 100L));

    byte[] bytes =
        LagReports.add(report, AppendEntriesReplyProto.getDefaultInstance()).toByteArray();

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("c03e07" + "c03e00" + "c03e09" + "c03e02" + "c03e64");
    assertThat(LagReports.read(AppendEntriesReplyProto.parseFrom(bytes))).isEqualTo(report);
  }
}
