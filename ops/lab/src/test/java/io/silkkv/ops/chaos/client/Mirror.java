package io.silkkv.ops.chaos.client;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.raftsm.sim.World;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the keys of {@link OrderedWrites}, which the client's watch keeps up to date. It sees
 * each put that is applied out of order, however soon another one covers it.
 */
final class Mirror {
  private static final WatchOptions ALL = WatchOptions.prefix("");

  private final Application application;
  private final List<String> keys;
  private final Map<String, String> values = new HashMap<>();

  /** By key, the number of the last put since the first scan. */
  private final Map<String, Long> lastPut = new HashMap<>();

  /** Where to go on; null starts over with a scan. */
  private @Nullable WatchToken token;

  private boolean watching;
  private boolean caughtUp;

  Mirror(Application application, List<String> keys) {
    this.application = application;
    this.keys = keys;
    application.repeat(2_000, this::open);
  }

  boolean shows(Map<String, String> expected) {
    return caughtUp && values.equals(expected);
  }

  private void open() {
    if (watching) {
      return;
    }
    watching = true;
    if (token == null) {
      values.clear();
      lastPut.clear();
      caughtUp = false;
    }
    application.expect(
        application
            .client
            .watch(token == null ? ALL.withScan() : ALL.after(token))
            .thenCompose(this::listen),
        closed -> watching = false,
        failure -> {
          watching = false;
          if (failure instanceof KvException.HistoryLost) {
            token = null;
          }
        });
  }

  private CompletableFuture<Void> listen(KvWatch watch) {
    World world = application.world;
    world.after(world.between(1, 40_000), () -> application.host.run(watch::close));
    return watch.listen(event -> {
      event.changes().forEach(this::apply);
      token = WatchToken.parse(event.token().toString());
      caughtUp |= event.caughtUp();
    });
  }

  private void apply(KvChange change) {
    String key = change.keyText();
    if (change instanceof KvChange.DeleteRange range) {
      values.keySet().removeIf(each -> range.contains(each.getBytes(StandardCharsets.UTF_8)));
    } else if (change instanceof KvChange.Delete) {
      values.remove(key);
    } else if (change instanceof KvChange.Put put && keys.contains(key)) {
      values.put(key, put.entry().valueText().strip());
      long number = Long.parseLong(put.entry().valueText().strip());
      Long before = caughtUp ? lastPut.put(key, number) : null;
      if (before != null && before >= number) {
        application.world.found(
            "out of order: " + key + " got write " + number + " after " + before);
      }
    }
  }
}
