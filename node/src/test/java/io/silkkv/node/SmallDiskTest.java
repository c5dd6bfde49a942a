package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node on a small file system that fills up. */
@Tag("system")
@Needs(Tool.ROOT)
class SmallDiskTest {
  private static final int VALUE_BYTES = 32 << 10;

  @TempDir Path directory;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Integer> exits = new CopyOnWriteArrayList<>();

  private static void run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).inheritIO().start();
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(String.join(" ", command)).isZero();
  }

  @BeforeEach
  void mount() throws Exception {
    run("mount", "-t", "tmpfs", "-o", "size=192m", "tmpfs", directory.toString());
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", "-l", directory.toString());
  }

  private KvNode start(int port) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("node.yaml"),
            """
            cluster:
              id: 6f1c2a4e-0000-4000-8000-000000000001
              bootstrap: true
              nodes:
                - {id: n1, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
            node: {id: n1, data-dir: "%s", disk-reserve-bytes: 64MiB}
            engine: {memtable-bytes: 8MiB, memtable-budget-bytes: 32MiB, block-cache-bytes: 8MiB}
            io: {policy: none}
            """
                .formatted(port, port + 1, port + 2, directory.resolve("data")));
    return KvNode.start(
        NodeConfigLoader.load(file, Map.of(), List.of(), 256L << 20),
        new FaultHandler(exits::add),
        System::nanoTime);
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format("key%06d", number));
  }

  private WriteRequest put(int number) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return write(
        Mutation.newBuilder()
            .setPut(
                Mutation.Put.newBuilder()
                    .setKey(key(number))
                    .setValue(ByteString.copyFrom(value))));
  }

  private static WriteRequest write(Mutation.Builder mutation) {
    return WriteRequest.newBuilder().addMutations(mutation).build();
  }

  /** Puts until one is refused; returns how many there are. */
  private int fill(KvGrpc.KvBlockingStub kv) {
    for (int i = 0; i < 5_000; i++) {
      try {
        assertThat(kv.write(put(i)).getApplied()).isTrue();
      } catch (StatusRuntimeException e) {
        assertThat(KvErrors.fromStatus(e).getReason()).isEqualTo(Reason.DISK_FULL);
        return i;
      }
    }
    throw new AssertionError("nothing was refused");
  }

  @Test
  void deletesPassOnAFullDiskAndFreeSpaceForPutsAgain() throws Exception {
    int port = TestPorts.inARow(3);
    try (KvNode node = start(port)) {
      node.ready().get();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      try {
        KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(channel);
        int count = fill(kv);
        assertThat(count).isGreaterThan(100);

        kv.write(
            write(Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(key(0)))));
        kv.write(
            write(
                Mutation.newBuilder()
                    .setDeleteRange(
                        Mutation.DeleteRange.newBuilder()
                            .setStart(key(1))
                            .setEnd(key(count - 1)))));
        assertThat(kv.get(GetRequest.newBuilder().setKey(key(0)).build()).getFound()).isFalse();

        Awaitility.await()
            .pollInterval(Duration.ofMillis(200))
            .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
            .until(() -> kv.write(put(1)).getApplied());
        assertThat(kv.get(GetRequest.newBuilder().setKey(key(1)).build()).getFound()).isTrue();
        assertThat(kv.get(GetRequest.newBuilder().setKey(key(2)).build()).getFound()).isFalse();
        assertThat(kv.get(GetRequest.newBuilder().setKey(key(count - 1)).build()).getValue())
            .hasSize(VALUE_BYTES);
        assertThat(exits).isEmpty();
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
