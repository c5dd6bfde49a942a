package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.silkkv.testkit.EmbeddedSilkKv;
import io.silkkv.testkit.SilkKvExtension;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SilkKvExtension.class)
class TransportTest {
  @Test
  void theStubsReadTheShardMap(EmbeddedSilkKv node) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(node.endpoint()).usePlaintext().build();
    try {
      GetShardMapResponse response =
          AdminGrpc.newBlockingStub(channel).getShardMap(GetShardMapRequest.getDefaultInstance());

      assertEquals(1, response.getMap().getShardsCount());
    } finally {
      channel.shutdownNow();
    }
  }
}
