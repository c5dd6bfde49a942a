package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Timestamp;
import io.silkkv.client.KvClient;
import io.silkkv.testkit.SilkKvExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SilkKvExtension.class)
class OwnProtobufTest {
  @Test
  void theApplicationsMessagesAreValues(KvClient connected) throws Exception {
    KvClient client = connected.withDeadline(Duration.ofMinutes(1));
    Timestamp seen = Timestamp.newBuilder().setSeconds(42).build();
    client.put("user/1/seen".getBytes(StandardCharsets.UTF_8), seen.toByteArray());

    assertEquals(seen, Timestamp.parseFrom(client.get("user/1/seen").orElseThrow().value()));
  }
}
