package io.silkkv.node.cluster.map;

import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.router.FeatureLevel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the shard map of an older release to {@link FeatureLevel#PREVIOUS}, at the node that leads
 * the meta shard. It waits for no node that is down. It is one compare-and-set, so a crash leaves
 * the old map or the new one. Confined to the control loop's thread.
 */
public final class Migration {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  private final ShardMapHolder maps;
  private final MapWriter writer;
  private final FaultHandler faults;
  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

  public Migration(ShardMapHolder maps, MapWriter writer, FaultHandler faults) {
    this.maps = maps;
    this.writer = writer;
    this.faults = faults;
  }

  /** Tries once more, when that is needed. Call it every second or so. */
  public void tick() {
    if (!maps.usable() && writer.here() && attempt.isDone()) {
      if (maps.confirmed()) {
        LOG.info(
            "Raises the shard map from feature level {} to {}",
            maps.map().featureLevel(),
            FeatureLevel.PREVIOUS);
      }
      // The writer raises each map that it reads.
      attempt = writer.change(UnaryOperator.identity()).whenComplete((map, e) -> ended(e));
    }
  }

  private void ended(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof FeatureLevel.PendingSplitException) {
      faults.fatal("the cluster cannot be upgraded", cause);
    } else if (cause != null) {
      LOG.debug("the shard map cannot be raised yet", cause);
    }
  }
}
