package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.silkkv.client.KvClient;
import io.silkkv.testkit.SilkKvExtension;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SilkKvExtension.class)
class OwnGrpcTest {
  @Test
  void theApplicationsServerAndChannelWorkBesideTheClient(KvClient connected) throws Exception {
    KvClient client = connected.withDeadline(Duration.ofMinutes(1));
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    try {
      HealthCheckResponse health =
          HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
      client.put("service/1/health", health.getStatus().name());

      assertEquals("SERVING", client.get("service/1/health").orElseThrow().valueText());
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
