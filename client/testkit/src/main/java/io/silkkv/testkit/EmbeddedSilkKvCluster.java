package io.silkkv.testkit;

import io.silkkv.testkit.cluster.FaultyCluster;
import io.silkkv.testkit.cluster.Permission;
import io.silkkv.testkit.internal.nodes.Blueprint;
import io.silkkv.testkit.internal.nodes.Deployment;
import io.silkkv.testkit.internal.tls.Certificates;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FaultyCluster} inside this JVM, on free ports of 127.0.0.1. It needs no container engine
 * and no test framework. All connections pass a proxy, so its {@link #links} can be disturbed.
 *
 * <p>Threads cannot be killed or frozen, so two faults only look like it from outside. {@link
 * #kill} resets the node's connections, and then shuts it down unheard. {@link #pause} holds back
 * all that the node sends and gets, while its threads and HTTP routes go on.
 *
 * <p>With {@code -XX:TieredStopAtLevel=1}, also give the JVM {@code
 * -XX:ReservedCodeCacheSize=240m}. {@link #start} refuses a code cache that is too small.
 */
public final class EmbeddedSilkKvCluster extends FaultyCluster {
  /** Each has its own copy of the node's classes. */
  private static final int MAX_NODES = 7;

  /** Starts nothing yet. */
  public EmbeddedSilkKvCluster() {
    super(MAX_NODES);
  }

  /** Starts this many nodes instead of three, at most seven. */
  public EmbeddedSilkKvCluster withNodes(int count) {
    blueprint().setNodes(count);
    return this;
  }

  /** Gives all nodes one more setting, such as {@code cluster.shards}. */
  public EmbeddedSilkKvCluster withSetting(String key, String value) {
    blueprint().set(key, value);
    return this;
  }

  /** Requires TLS, and enforces users and roles. The user {@code root} has all permissions. */
  public EmbeddedSilkKvCluster withTls() {
    blueprint().useTls();
    return this;
  }

  /**
   * Turns TLS on, and adds a user with a permission on a prefix. Call it again to give the user
   * more. The empty prefix stands for all keys.
   */
  public EmbeddedSilkKvCluster withUser(String user, Permission permission, String prefix) {
    blueprint().grant(user, permission.word(), prefix);
    return this;
  }

  @Override
  protected Deployment deploy(Blueprint plan, @Nullable Certificates tls) {
    CodeCache.require(plan.nodes().size());
    return new EmbeddedDeployment(plan, tls);
  }
}
