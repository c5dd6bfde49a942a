package io.silkkv.node;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jetbrains.kotlinx.lincheck.LinChecker;
import org.jetbrains.kotlinx.lincheck.annotations.Operation;
import org.jetbrains.kotlinx.lincheck.annotations.Param;
import org.jetbrains.kotlinx.lincheck.paramgen.IntGen;
import org.jetbrains.kotlinx.lincheck.strategy.stress.StressOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lincheck runs commits, snapshot gets and plain calls at once, on three shards in two groups of a
 * real node. Their results must be those of some order of the same calls on a plain map.
 */
@Tag("soak")
public class MapEquivalenceTest {
  /** Each run has keys of its own under these. The first two share a shard. */
  private static final List<String> PREFIXES = List.of("a", "b", "m", "z");

  private static final AtomicInteger RUNS = new AtomicInteger();

  /** Lincheck makes its subjects without arguments. */
  private static volatile KvGrpc.KvBlockingStub kv;

  @Test
  void transactionsAndPlainCallsEqualASequentialMap(@TempDir Path dir) throws Exception {
    int port = TestPorts.inARow(3);
    Path config = Files.writeString(dir.resolve("node.yaml"), "io: {policy: none}");
    List<String> settings =
        List.of(
            "cluster.id=" + new UUID(1, 1),
            "cluster.bootstrap=true",
            "cluster.shards=3",
            "cluster.split-at=g,t",
            "cluster.groups=2",
            "node.id=n1",
            "node.address=127.0.0.1:" + port,
            "node.data-dir=" + dir.resolve("data"),
            "node.warm-up-millis=0",
            "placement.automatic=false");
    AutoCloseable node = GuestNode.start(config, settings, new CompletableFuture<>());
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try (node) {
      kv = KvGrpc.newBlockingStub(channel);
      LinChecker.check(
          Subject.class,
          new StressOptions()
              .sequentialSpecification(Sequential.class)
              .threads(3)
              .actorsPerThread(4)
              .actorsBefore(1)
              .actorsAfter(1)
              .iterations(Rounds.of(8))
              .invocationsPerIteration(10));
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * Lincheck loads its subject again, with all classes that it names. So this one reaches the
   * client by reflection.
   */
  @Param(name = "key", gen = IntGen.class, conf = "0:3")
  @Param(name = "value", gen = IntGen.class, conf = "0:2")
  public static class Subject {
    private final Object store;

    public Subject() throws ReflectiveOperationException {
      store =
          Class.forName(
                  "io.silkkv.node.MapEquivalenceTest$Store",
                  true,
                  ClassLoader.getSystemClassLoader())
              .getConstructor()
              .newInstance();
    }

    @Operation
    public Object get(@Param(name = "key") int key) throws ReflectiveOperationException {
      return call("get", key);
    }

    @Operation
    public Object set(@Param(name = "key") int key, @Param(name = "value") int value)
        throws ReflectiveOperationException {
      return call("set", key, value);
    }

    @Operation
    public Object setAll(@Param(name = "value") int value) throws ReflectiveOperationException {
      return call("setAll", value);
    }

    @Operation
    public Object setIf(
        @Param(name = "key") int key,
        @Param(name = "value") int value,
        @Param(name = "key") int guard,
        @Param(name = "value") int expected)
        throws ReflectiveOperationException {
      return call("setIf", key, value, guard, expected);
    }

    @Operation
    public Object bothAre(
        @Param(name = "key") int one,
        @Param(name = "key") int other,
        @Param(name = "value") int expected)
        throws ReflectiveOperationException {
      return call("bothAre", one, other, expected);
    }

    @Operation
    public Object incrementBoth(@Param(name = "key") int one, @Param(name = "key") int other)
        throws ReflectiveOperationException {
      return call("incrementBoth", one, other);
    }

    @Operation
    public Object snapshot() throws ReflectiveOperationException {
      return call("snapshot");
    }

    private Object call(String name, Object... arguments) throws ReflectiveOperationException {
      Class<?>[] types = new Class<?>[arguments.length];
      Arrays.fill(types, int.class);
      return store.getClass().getMethod(name, types).invoke(store, arguments);
    }
  }

  /** Keys hold numbers; 0 stands for absent. */
  public static class Store {
    private final int run = RUNS.incrementAndGet();

    public int get(int key) {
      return number(kv.get(GetRequest.newBuilder().setKey(key(key)).build()));
    }

    public boolean set(int key, int value) {
      return kv.write(set(WriteRequest.newBuilder(), key, value).build()).getApplied();
    }

    public boolean setAll(int value) {
      WriteRequest.Builder request = WriteRequest.newBuilder();
      IntStream.range(0, PREFIXES.size()).forEach(key -> set(request, key, value));
      return commit(request).getApplied();
    }

    public boolean setIf(int key, int value, int guard, int expected) {
      return commit(set(expect(WriteRequest.newBuilder(), guard, expected), key, value))
          .getApplied();
    }

    public boolean bothAre(int one, int other, int expected) {
      return commit(expect(expect(WriteRequest.newBuilder(), one, expected), other, expected))
          .getApplied();
    }

    public List<Long> incrementBoth(int one, int other) {
      WriteRequest.Builder request = WriteRequest.newBuilder();
      for (int key : List.of(one, other)) {
        request.addMutationsBuilder().getIncrementBuilder().setKey(key(key)).setDelta(1);
      }
      return new ArrayList<>(commit(request).getCountersList());
    }

    public List<Integer> snapshot() {
      var request = BatchGetRequest.newBuilder();
      IntStream.range(0, PREFIXES.size()).forEach(key -> request.addKeys(key(key)));
      return kv.snapshotGet(request.build()).getValuesList().stream().map(Store::number).toList();
    }

    /** With a session, so that a slow machine leaves no outcome unknown. */
    private static WriteResponse commit(WriteRequest.Builder request) {
      request
          .getSessionBuilder()
          .setClientId(UuidBytes.of(new UUID(0, RUNS.incrementAndGet())))
          .setSequence(1);
      return kv.commit(request.build());
    }

    @CanIgnoreReturnValue
    private WriteRequest.Builder set(WriteRequest.Builder request, int key, int value) {
      if (value == 0) {
        request.addMutationsBuilder().getDeleteBuilder().setKey(key(key));
      } else {
        request.addMutationsBuilder().getPutBuilder().setKey(key(key)).setValue(text(value));
      }
      return request;
    }

    private WriteRequest.Builder expect(WriteRequest.Builder request, int key, int value) {
      var condition = request.addConditionsBuilder().setKey(key(key));
      if (value == 0) {
        condition.setAbsent(true);
      } else {
        condition.setValueEquals(text(value));
      }
      return request;
    }

    private ByteString key(int key) {
      return ByteString.copyFromUtf8(PREFIXES.get(key) + run);
    }

    private static ByteString text(int value) {
      return ByteString.copyFromUtf8(Integer.toString(value));
    }

    private static int number(GetResponse value) {
      return value.getFound() ? Integer.parseInt(value.getValue().toStringUtf8()) : 0;
    }
  }

  /** What {@link Store} must behave like. */
  public static class Sequential {
    private final int[] values = new int[PREFIXES.size()];

    public int get(int key) {
      return values[key];
    }

    public boolean set(int key, int value) {
      values[key] = value;
      return true;
    }

    public boolean setAll(int value) {
      Arrays.fill(values, value);
      return true;
    }

    public boolean setIf(int key, int value, int guard, int expected) {
      return values[guard] == expected && set(key, value);
    }

    public boolean bothAre(int one, int other, int expected) {
      return values[one] == expected && values[other] == expected;
    }

    public List<Long> incrementBoth(int one, int other) {
      return List.of((long) ++values[one], (long) ++values[other]);
    }

    public List<Integer> snapshot() {
      return IntStream.of(values).boxed().toList();
    }
  }
}
