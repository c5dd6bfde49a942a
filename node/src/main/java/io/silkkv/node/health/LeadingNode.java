package io.silkkv.node.health;

import io.silkkv.node.request.Foreground;
import io.silkkv.node.request.Overload;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.replica.Group;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * A running node, as {@link LostLeads} sees it.
 *
 * @param lane may wait for a lock of Raft
 */
public record LeadingNode(
    Foreground foreground,
    Overload overload,
    HealthMonitor health,
    BooleanSupplier draining,
    ReplicaDirectory replicas,
    Executor lane)
    implements LostLeads.Node {
  @Override
  public long calls() {
    return foreground.calls();
  }

  @Override
  public boolean isOverloaded() {
    // A starved node may end no call for seconds, and so not notice how long they wait.
    return overload.isOverloaded() || health.isStarved();
  }

  @Override
  public boolean isFit() {
    return !Evacuation.isDue(health.verdict()) && !draining.getAsBoolean();
  }

  @Override
  public void claim(long group, long calls) {
    find(group).ifPresent(found -> found.claimLead(calls));
  }

  @Override
  public CompletableFuture<Void> transfer(long group, String peerId) {
    return CompletableFuture.completedFuture(find(group))
        .thenComposeAsync(found -> found.orElseThrow().grantClaim(peerId), lane);
  }

  private Optional<Group> find(long number) {
    return Optional.ofNullable(replicas.group(number));
  }
}
