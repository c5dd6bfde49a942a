package io.silkkv.testkit;

import io.silkkv.testkit.internal.network.LinkCommand;
import io.silkkv.testkit.internal.network.LinkCommand.Kind;
import io.silkkv.testkit.internal.nodes.Blueprint;
import io.silkkv.testkit.internal.nodes.Deployment;
import io.silkkv.testkit.internal.nodes.Member;
import io.silkkv.testkit.internal.tls.Certificates;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The nodes and the proxy of one start of an {@link EmbeddedSilkKvCluster}. */
final class EmbeddedDeployment implements Deployment {
  private final Blueprint plan;
  private final @Nullable Certificates tls;
  private final Map<String, ClusterNode> nodes = new ConcurrentHashMap<>();

  /** The pauses and partitions that have begun and not ended. Changed under this monitor. */
  private final Set<LinkCommand> faults = ConcurrentHashMap.newKeySet();

  /** Written by the threads that start and close the nodes. */
  private volatile @Nullable Wiring wiring;

  @FunctionalInterface
  private interface Step {
    void take(ClusterNode node) throws Exception;
  }

  EmbeddedDeployment(Blueprint plan, @Nullable Certificates tls) {
    this.plan = plan;
    this.tls = tls;
  }

  @Override
  public void start() {
    for (int attempt = 1; ; attempt++) {
      try {
        prepare();
        onAllNodes(ClusterNode::start);
        return;
      } catch (Exception e) {
        if (!(e instanceof BindException) || attempt == EmbeddedSilkKv.PORT_ATTEMPTS) {
          throw EmbeddedSilkKv.unchecked("start", e);
        }
        close();
      }
    }
  }

  private void prepare() throws IOException {
    Wiring wired = new Wiring(plan.nodes());
    wiring = wired;
    String cluster = Member.bootstrapConfig(plan.nodes().stream().map(wired::member).toList());
    for (String node : plan.nodes()) {
      Map<String, String> settings = new LinkedHashMap<>();
      settings.put("node.id", node);
      settings.put("node.listen-address", NodeDirectory.address(wired.ports(node).client()));
      if (tls != null) {
        tls.issueNode(node, List.of()).forEach((key, file) -> settings.put(key, file.toString()));
      }
      settings.putAll(plan.settings());
      NodeClasses classes = NodeClasses.ofNode(nodes.size());
      NodeDirectory directory = NodeDirectory.create(wired.member(node), cluster);
      nodes.put(node, new ClusterNode(classes, directory, settings, wired.detours(node)));
    }
  }

  /**
   * At the same time, because founders wait for each other. Waits for all; after a failure, it
   * interrupts the rest.
   */
  private void onAllNodes(Step step) throws Exception {
    List<Exception> failures = new CopyOnWriteArrayList<>();
    List<Thread> threads = new ArrayList<>();
    nodes.forEach((name, node) ->
        threads.add(
            new Thread(
                () ->
                    failureOf(step, node)
                        .ifPresent(failure -> {
                          failures.add(failure);
                          threads.forEach(Thread::interrupt);
                        }),
                "silkkv-" + name)));
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  private static Optional<Exception> failureOf(Step step, ClusterNode node) {
    try {
      step.take(node);
      return Optional.empty();
    } catch (Exception e) {
      return Optional.of(e);
    }
  }

  private void take(String verb, String node, Step step) {
    try {
      step.take(node(node));
    } catch (Exception e) {
      throw EmbeddedSilkKv.unchecked(verb, e);
    }
  }

  private ClusterNode node(String name) {
    ClusterNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalStateException("the cluster does not run; call start()");
    }
    return node;
  }

  @Override
  public void addUsers() {
    if (tls != null && !plan.users().isEmpty()) {
      List<String> endpoints = plan.nodes().stream().map(this::endpoint).toList();
      try {
        NodeClasses.get().addUsers(endpoints, adminFiles(), plan.users());
      } catch (Exception e) {
        throw EmbeddedSilkKv.unchecked("add users to", e);
      }
    }
  }

  @Override
  public void split(List<String> through, byte[] key) {
    try {
      NodeClasses.get().split(through.stream().map(this::endpoint).toList(), adminFiles(), key);
    } catch (Exception e) {
      throw EmbeddedSilkKv.unchecked("split a shard of", e);
    }
  }

  private List<Path> adminFiles() {
    String root = Certificates.ROOT;
    return tls == null
        ? List.of()
        : List.of(tls.caFile(), tls.certificateFile(root), tls.keyFile(root));
  }

  @Override
  public String endpoint(String node) {
    return node(node).directory().endpoint();
  }

  @Override
  public String httpEndpoint(String node) {
    return node(node).directory().httpEndpoint();
  }

  @Override
  public boolean isRunning(String node) {
    return node(node).isRunning();
  }

  @Override
  public boolean hasFault(String node) {
    return !isRunning(node) || faults.stream().anyMatch(fault -> fault.from().equals(node));
  }

  @Override
  public String diagnostics(String node) {
    return node(node).diagnostics();
  }

  @Override
  public void kill(String node) {
    setEnded(node, true);
    terminate(node);
  }

  @Override
  public void terminate(String node) {
    take("stop", node, ClusterNode::stop);
    setEnded(node, true);
    // As with a process, a pause ends with the node.
    setPaused(node, false);
  }

  @Override
  public void restart(String node) {
    setEnded(node, false);
    take("start", node, ClusterNode::start);
  }

  private void setEnded(String node, boolean ended) {
    change(List.of(LinkCommand.ofNode(Kind.END, node, ended)));
  }

  @Override
  public void setPaused(String node, boolean paused) {
    setFault(Kind.UNPLUG, node, paused);
  }

  @Override
  public void setPartitioned(String node, boolean partitioned) {
    setFault(Kind.PARTITION, node, partitioned);
  }

  private synchronized void setFault(Kind kind, String node, boolean begins) {
    change(List.of(LinkCommand.ofNode(kind, node, begins)));
    LinkCommand fault = LinkCommand.ofNode(kind, node, true);
    var _ = begins ? faults.add(fault) : faults.remove(fault);
  }

  @Override
  public boolean hasProxy() {
    return true;
  }

  @Override
  public void change(List<LinkCommand> orders) {
    Objects.requireNonNull(wiring, "the cluster does not run").proxy().apply(orders);
  }

  @Override
  public void close() {
    Wiring ending = wiring;
    if (ending == null) {
      return;
    }
    try (ending) {
      // Else the nodes would hand their leadership back and forth.
      nodes.keySet().forEach(node -> setEnded(node, true));
      onAllNodes(ClusterNode::delete);
    } catch (Exception e) {
      throw EmbeddedSilkKv.unchecked("stop", e);
    } finally {
      wiring = null;
      nodes.clear();
    }
  }
}
