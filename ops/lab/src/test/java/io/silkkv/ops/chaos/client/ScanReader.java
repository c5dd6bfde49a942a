package io.silkkv.ops.chaos.client;

import io.silkkv.client.KvEntry;
import io.silkkv.raftsm.sim.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Takes the entries of a scan one at a time, and checks their order. It gives some scans up. */
public final class ScanReader implements Flow.Subscriber<KvEntry> {
  private final World world;
  private final boolean reversed;
  private final List<KvEntry> entries = new ArrayList<>();
  private final CompletableFuture<List<KvEntry>> result = new CompletableFuture<>();
  private Flow.Subscription subscription;

  public ScanReader(World world, boolean reversed) {
    this.world = world;
    this.reversed = reversed;
  }

  public CompletableFuture<List<KvEntry>> result() {
    return result;
  }

  @Override
  public void onSubscribe(Flow.Subscription started) {
    subscription = started;
    subscription.request(1);
  }

  @Override
  public void onNext(KvEntry entry) {
    if (!entries.isEmpty()) {
      KvEntry last = entries.getLast();
      int order = Arrays.compareUnsigned(last.key(), entry.key());
      if (reversed ? order <= 0 : order >= 0) {
        world.found("a scan returns " + entry.keyText() + " after " + last.keyText());
      }
    }
    entries.add(entry);
    if (world.random().nextInt(20) == 0 && entries.size() == 1) {
      subscription.cancel();
      result.cancel(false);
    } else {
      subscription.request(1);
    }
  }

  @Override
  public void onError(Throwable failure) {
    result.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    result.complete(entries);
  }
}
