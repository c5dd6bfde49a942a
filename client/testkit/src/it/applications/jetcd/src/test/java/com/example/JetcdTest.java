package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.silkkv.client.KvClient;
import io.silkkv.testkit.SilkKvExtension;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(SilkKvExtension.class)
class JetcdTest {
  @Test
  void aValueMovesFromEtcdToSilkKv(KvClient connected, @TempDir Path dir) throws Exception {
    KvClient silkkv = connected.withDeadline(Duration.ofMinutes(1));
    String url = freeUrl();
    Process server = etcd(dir, url, freeUrl());
    try (Client client = Client.builder().endpoints(url).waitForReady(true).build()) {
      KV etcd = client.getKVClient();
      ByteSequence key = ByteSequence.from("user/1/name", UTF_8);
      etcd.put(key, ByteSequence.from("Ada", UTF_8)).get(1, TimeUnit.MINUTES);
      ByteSequence value = etcd.get(key).get(1, TimeUnit.MINUTES).getKvs().get(0).getValue();
      silkkv.put(key.getBytes(), value.getBytes());

      assertEquals("Ada", silkkv.get("user/1/name").orElseThrow().valueText());
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private static Process etcd(Path dir, String clients, String peers) throws IOException {
    return new ProcessBuilder(
            "etcd",
            "--data-dir=" + dir.resolve("etcd"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers)
        .redirectErrorStream(true)
        .redirectOutput(new File("target/etcd.log"))
        .start();
  }

  private static String freeUrl() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }
  }
}
