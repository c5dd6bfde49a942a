package io.silkkv.ops.chaos.range;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.KvView;
import io.silkkv.ops.chaos.client.ScanReader;
import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import io.silkkv.raftsm.sim.World;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/** What a {@link RangeCaller} does, without blocking. */
record AsyncRangeCaller(World world, AsyncKvClient client) {
  /** Fails as the client's call does. */
  CompletableFuture<?> carryOut(Ranges.Open call) {
    world.note("call " + call.plan);
    return send(call)
        .whenComplete((versions, thrown) -> {
          Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
          world.note("end of " + call.plan + (cause == null ? "" : ": failed"));
          if (cause == null) {
            call.end(WriteOutcome.COMMITTED, versions);
          } else {
            call.end(
                cause instanceof KvException kv ? SdkActions.outcome(kv) : WriteOutcome.REFUSED,
                Map.of());
          }
        });
  }

  private CompletableFuture<Map<Integer, Long>> send(Ranges.Open call) {
    CallPlan plan = call.plan;
    return switch (plan.way()) {
      case WRITE ->
          client
              .write(SdkActions.batch(plan))
              .thenApply(result -> SdkActions.versions(plan, result));
      case TRANSACT -> client.transact(run -> inTurn(call, action -> take(action, run)));
      case VIEW -> client.read(view -> inTurn(call, read -> take((Read) read, view)));
      case GET, SNAPSHOT_SCAN -> inTurn(call, read -> alone((Read) read));
    };
  }

  /** One run. A change gives no sight, but null. */
  private static CompletableFuture<Map<Integer, Long>> inTurn(
      Ranges.Open call, Function<Action, CompletableFuture<Sight>> take) {
    Consumer<Sight> sights = call.run();
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    for (Action action : call.plan.actions()) {
      CompletableFuture<Sight> taken = all.thenCompose(before -> take.apply(action));
      all = action instanceof Read ? taken.thenAccept(sights) : taken;
    }
    return all.thenApply(done -> Map.of());
  }

  private CompletableFuture<Sight> alone(Read read) {
    if (read.kind() == Read.Kind.GET) {
      return client.get(Slots.key(read.from())).thenApply(SdkActions::got);
    }
    ScanReader reader = new ScanReader(world, read.reversed());
    client.scan(SdkActions.options(read).snapshot()).subscribe(reader);
    return reader.result().thenApply(SdkActions::scanned);
  }

  private static CompletableFuture<Sight> take(Action action, KvTransaction transaction) {
    if (action instanceof Read read) {
      return switch (read.kind()) {
        case GET -> transaction.getAsync(Slots.key(read.from())).thenApply(SdkActions::got);
        case SCAN -> transaction.scanAsync(SdkActions.options(read)).thenApply(SdkActions::scanned);
        case COUNT -> transaction.countAsync(SdkActions.options(read)).thenApply(Sight::counted);
      };
    }
    SdkActions.make((Change) action, transaction);
    return CompletableFuture.completedFuture(null);
  }

  private static CompletableFuture<Sight> take(Read read, KvView view) {
    return switch (read.kind()) {
      case GET -> view.getAsync(Slots.key(read.from())).thenApply(SdkActions::got);
      case SCAN -> view.scanAsync(SdkActions.options(read)).thenApply(SdkActions::scanned);
      case COUNT -> view.countAsync(SdkActions.options(read)).thenApply(Sight::counted);
    };
  }
}
