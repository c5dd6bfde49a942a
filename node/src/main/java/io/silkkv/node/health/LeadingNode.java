package io.silkkv.node.health;

import io.silkkv.node.admission.Foreground;
import io.silkkv.node.admission.Overload;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.v1.HealthStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A running node, as {@link LostLeads} sees it.
 *
 * @param lane may wait for a lock of Raft
 */
public record LeadingNode(
    Foreground foreground,
    Overload overload,
    Supplier<HealthStatus> verdict,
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
    return overload.isOverloaded();
  }

  @Override
  public boolean isFit() {
    return !Evacuation.isDue(verdict.get()) && !draining.getAsBoolean();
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
