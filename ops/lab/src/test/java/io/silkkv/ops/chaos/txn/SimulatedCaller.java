package io.silkkv.ops.chaos.txn;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.Arithmetic.Operator;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.Condition;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** What a {@link TxnClient} does, by plain gRPC in a simulation. It has one call at a time. */
final class SimulatedCaller {
  private static final int MOST_TRIES = 4;

  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private final ByteString clientId;
  private long sequence;

  /** Whether a bound has refused the present write. */
  private boolean bounded;

  SimulatedCaller(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.random = world.random();
    this.clientId = cluster.newClientId();
  }

  void call(Lists.Call call, Runnable done) {
    Consumer<WriteOutcome> end =
        outcome -> {
          call.end(outcome);
          done.run();
        };
    List<String> keys = call.keys();
    Runnable refused = () -> end.accept(WriteOutcome.REFUSED);
    if (!call.writes() && keys.size() > 1 && random.nextBoolean()) {
      snapshot(
          keys,
          values -> {
            call.run(key -> values.getOrDefault(key, ""), values::put);
            end.accept(WriteOutcome.COMMITTED);
          },
          refused);
    } else {
      get(keys, new LinkedHashMap<>(), found -> finish(call, found, end), refused);
    }
  }

  private void finish(Lists.Call call, Map<String, GetResponse> found, Consumer<WriteOutcome> end) {
    Map<String, String> written = new LinkedHashMap<>();
    call.run(
        key -> written.getOrDefault(key, found.get(key).getValue().toStringUtf8()), written::put);
    boolean plain = found.size() == 1 && random.nextInt(4) > 0;
    if (plain && written.isEmpty()) {
      end.accept(WriteOutcome.COMMITTED);
      return;
    }
    WriteRequest.Builder request = WriteRequest.newBuilder();
    found.forEach((key, entry) -> request.addConditions(unchanged(key, entry)));
    written.forEach((key, value) ->
        request.addMutationsBuilder().getPutBuilder().setKey(bytes(key)).setValue(bytes(value)));
    write(plain ? KvGrpc.getWriteMethod() : KvGrpc.getCommitMethod(), request, end);
  }

  private static Condition unchanged(String key, GetResponse entry) {
    Condition.Builder condition = Condition.newBuilder().setKey(bytes(key));
    return (entry.getFound()
            ? condition.setVersionEquals(entry.getVersion())
            : condition.setAbsent(true))
        .build();
  }

  void transferIn(Bank bank, Runnable done) {
    Bank.Transfer transfer = bank.begin(random);
    WriteRequest.Builder request = WriteRequest.newBuilder().setSkipCounters(random.nextBoolean());
    transfer
        .deltas()
        .forEach((key, delta) ->
            request.addMutationsBuilder().getIncrementBuilder().setKey(bytes(key)).setDelta(delta));
    write(
        KvGrpc.getCommitMethod(),
        request,
        outcome -> {
          bank.end(transfer, outcome);
          done.run();
        });
  }

  void countIn(Tallies tallies, Runnable done) {
    Tallies.Change change = tallies.begin(random);
    Tallies.Keys keys = change.keys();
    WriteRequest.Builder request =
        WriteRequest.newBuilder()
            .setSkipVersions(random.nextInt(4) > 0)
            .setSkipCounters(random.nextInt(8) > 0)
            .addMutations(on(keys.left(), Arithmetic.adding(change.bit())))
            .addMutations(on(keys.right(), Arithmetic.adding(change.bit())))
            .addMutations(
                on(keys.stock(), new Arithmetic(Operator.ADD, change.delta(), 0, Tallies.MOST)))
            .addMutations(on(keys.newest(), new Arithmetic(Operator.MAX, change.number())));
    // The leader of the first key coordinates, and several coordinators commit in different orders.
    List<Mutation> changes = new ArrayList<>(request.getMutationsList());
    Collections.shuffle(changes, random);
    request.clearMutations().addAllMutations(changes);
    bounded = false;
    write(
        KvGrpc.getCommitMethod(),
        request,
        outcome -> {
          if (bounded) {
            tallies.endAtBound(change);
          } else {
            tallies.end(change, outcome);
          }
          done.run();
        });
  }

  private static Mutation on(String key, Arithmetic change) {
    return change.on(Mutation.Increment.newBuilder().setKey(bytes(key)).build());
  }

  /** Gets one tally, or all keys of its round at one moment. */
  void read(Tallies tallies, Runnable done) {
    Tallies.Read read = tallies.read();
    String tally = random.nextBoolean() ? read.keys().left() : read.keys().right();
    if (random.nextInt(4) == 0) {
      snapshot(
          read.keys().all(),
          values -> {
            tallies.saw(read, values);
            done.run();
          },
          done);
      return;
    }
    get(
        List.of(tally),
        new HashMap<>(),
        found -> {
          tallies.saw(
              read, Arithmetic.number(found.get(tally).getValue().toStringUtf8()).orElse(0));
          done.run();
        },
        done);
  }

  /** Tells whether the cluster answered. */
  void audit(Bank bank, Consumer<Boolean> done) {
    Bank.Audit audit = bank.audit();
    snapshot(
        Bank.KEYS,
        values -> {
          audit.fault(values).ifPresent(why -> world.found("a snapshot " + why));
          done.accept(true);
        },
        () -> done.accept(false));
  }

  private void snapshot(List<String> keys, Consumer<Map<String, String>> then, Runnable failed) {
    BatchGetRequest.Builder request = BatchGetRequest.newBuilder();
    keys.forEach(key -> request.addKeys(bytes(key)));
    cluster.call(
        KvGrpc.getSnapshotGetMethod(),
        request.build(),
        response -> {
          Map<String, String> values = new HashMap<>();
          for (int i = 0; i < keys.size(); i++) {
            if (response.getValues(i).getFound()) {
              values.put(keys.get(i), response.getValues(i).getValue().toStringUtf8());
            }
          }
          then.accept(values);
        },
        error -> failed.run());
  }

  private void get(
      List<String> keys,
      Map<String, GetResponse> found,
      Consumer<Map<String, GetResponse>> then,
      Runnable failed) {
    if (found.size() == keys.size()) {
      then.accept(found);
      return;
    }
    String key = keys.get(found.size());
    ReadMode mode = world.any(List.of(ReadMode.READ_LEADER, ReadMode.READ_ANY_REPLICA));
    cluster.call(
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder()
            .setKey(bytes(key))
            .setHeader(RequestHeader.newBuilder().setRead(mode))
            .build(),
        response -> {
          found.put(key, response);
          get(keys, found, then, failed);
        },
        error -> failed.run());
  }

  /** Some writes have no session, and are sent once. Some go to two nodes at a time. */
  private void write(
      MethodDescriptor<WriteRequest, WriteResponse> method,
      WriteRequest.Builder request,
      Consumer<WriteOutcome> end) {
    if (request.getMutationsCount() == 0 || random.nextInt(4) == 0) {
      send(method, request.build(), 1, WriteOutcome.REFUSED, end);
      return;
    }
    // It acknowledges nothing: a shard that is new to it would take its session for expired.
    request.setSession(Session.newBuilder().setClientId(clientId).setSequence(++sequence));
    boolean twice = random.nextInt(5) == 0;
    if (twice) {
      cluster.call(method, request.build(), response -> {}, error -> {});
    }
    send(
        method,
        request.build(),
        MOST_TRIES,
        twice ? WriteOutcome.UNKNOWN : WriteOutcome.REFUSED,
        end);
  }

  private void send(
      MethodDescriptor<WriteRequest, WriteResponse> method,
      WriteRequest request,
      int tries,
      WriteOutcome soFar,
      Consumer<WriteOutcome> end) {
    Consumer<WriteOutcome> again =
        known ->
            world.after(
                world.between(1, 300),
                tries > 1
                    ? () -> send(method, request, tries - 1, known, end)
                    : () -> end.accept(known));
    cluster.call(
        method,
        request,
        response -> {
          // An answer may also be lost on its way to the application.
          if (tries > 1 && random.nextInt(10) == 0) {
            again.accept(WriteOutcome.UNKNOWN);
          } else {
            end.accept(response.getApplied() ? WriteOutcome.COMMITTED : WriteOutcome.REFUSED);
          }
        },
        error -> {
          // The session gives all copies of the write this outcome.
          bounded = error.getReason() == Reason.BOUND_EXCEEDED;
          if (bounded) {
            end.accept(WriteOutcome.REFUSED);
          } else {
            again.accept(error.getApplied() == Applied.NEVER ? soFar : WriteOutcome.UNKNOWN);
          }
        });
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
