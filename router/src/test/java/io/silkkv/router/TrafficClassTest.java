package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import org.junit.jupiter.api.Test;

class TrafficClassTest {
  @Test
  void scansAndLargeWritesAreBulk() {
    assertThat(
            TrafficClass.of(
                StreamCall.newBuilder().setGet(GetRequest.getDefaultInstance()).build()))
        .isEqualTo(TrafficClass.SHORT);
    assertThat(
            TrafficClass.of(
                StreamCall.newBuilder().setScan(ScanRequest.getDefaultInstance()).build()))
        .isEqualTo(TrafficClass.BULK);
    assertThat(TrafficClass.of(put(Limits.ALONE_BYTES / 2))).isEqualTo(TrafficClass.SHORT);
    assertThat(TrafficClass.of(put(Limits.ALONE_BYTES))).isEqualTo(TrafficClass.BULK);
  }

  private static StreamCall put(int bytes) {
    Mutation.Put put =
        Mutation.Put.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build();
    return StreamCall.newBuilder()
        .setWrite(WriteRequest.newBuilder().addMutations(Mutation.newBuilder().setPut(put)))
        .build();
  }
}
