package io.silkkv.ops.chaos.range;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.KvView;
import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Carries calls out through the blocking SDK. */
record RangeCaller(KvClient client) {
  /**
   * @throws KvException.InvalidRequest which no fault explains
   */
  void carryOut(Ranges.Open call) {
    try {
      call.end(WriteOutcome.COMMITTED, send(call));
    } catch (KvException failure) {
      call.end(SdkActions.outcome(failure), Map.of());
      if (failure instanceof KvException.InvalidRequest) {
        throw failure;
      }
    }
  }

  /** Returns the versions of a batch. */
  private Map<Integer, Long> send(Ranges.Open call) {
    CallPlan plan = call.plan;
    return switch (plan.way()) {
      case WRITE -> SdkActions.versions(plan, client.write(SdkActions.batch(plan)));
      case TRANSACT -> client.transact(transaction -> run(plan, transaction, call.run()));
      case VIEW -> client.read(view -> run(plan, view, call.run()));
      case GET, SNAPSHOT_SCAN -> {
        call.run().accept(alone(plan.reads().get(0)));
        yield Map.of();
      }
    };
  }

  private Sight alone(Read read) {
    if (read.kind() == Read.Kind.GET) {
      return SdkActions.got(client.get(Slots.key(read.from())));
    }
    try (Stream<KvEntry> entries = client.stream(SdkActions.options(read).snapshot())) {
      return SdkActions.scanned(entries.toList());
    }
  }

  private static Map<Integer, Long> run(
      CallPlan plan, KvTransaction transaction, Consumer<Sight> sights) {
    for (Action action : plan.actions()) {
      if (action instanceof Read read) {
        sights.accept(
            switch (read.kind()) {
              case GET -> SdkActions.got(transaction.get(Slots.key(read.from())));
              case SCAN -> SdkActions.scanned(transaction.scan(SdkActions.options(read)));
              case COUNT -> Sight.counted(transaction.count(SdkActions.options(read)));
            });
      } else {
        SdkActions.make((Change) action, transaction);
      }
    }
    return Map.of();
  }

  private static Map<Integer, Long> run(CallPlan plan, KvView view, Consumer<Sight> sights) {
    for (Read read : plan.reads()) {
      sights.accept(
          switch (read.kind()) {
            case GET -> SdkActions.got(view.get(Slots.key(read.from())));
            case SCAN -> SdkActions.scanned(view.scan(SdkActions.options(read)));
            case COUNT -> Sight.counted(view.count(SdkActions.options(read)));
          });
    }
    return Map.of();
  }
}
