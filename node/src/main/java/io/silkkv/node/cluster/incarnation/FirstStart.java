package io.silkkv.node.cluster.incarnation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.node.platform.storage.IncarnationFile;
import io.silkkv.node.platform.storage.NodeIdentity;
import io.silkkv.v1.Introduction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an empty data directory its identity, before the node starts. There is one rule: if a
 * listed node has a cluster, this node joins it as a new Raft peer; if every listed node is empty
 * and has the same list, they found one; otherwise it waits.
 *
 * <p>The incarnation id is a hash of all founders' tickets, so nobody has to choose it. A node
 * takes it once every founder has durably proposed it. Hence no founder of a cluster that exists
 * can ever propose another, and a second cluster needs the loss of all their disks. A directory
 * that replaces a founder's has a new ticket, so it is never taken for that founder, whose votes it
 * lacks.
 *
 * <p>Its state changes on one serial executor; all else is thread-safe.
 */
public final class FirstStart {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
  private static final Duration PERIOD = Duration.ofMillis(100);

  /** A running node calls each silent member of its cluster more often than this. */
  public static final Duration QUIET = Duration.ofSeconds(5);

  /** For a node that is asked to start quickly. A founder that waits calls more often than this. */
  public static final Duration BRIEF_QUIET = PERIOD.multipliedBy(5);

  private final DataDirectory directory;
  private final Network network;
  private final ControlLoop loop;
  private final Executor serialExecutor;
  private final CompletableFuture<UUID> settled = new CompletableFuture<>();

  /** Replaced only after the disk has what it says. */
  private volatile Introduction own;

  private volatile String obstacle = "it asks the other nodes";
  private volatile Objection objection;
  private IncarnationFile stored;

  /** The network. */
  public interface Network {
    /** Introduces this node to a listed one. Fails in time, with the reason. */
    CompletableFuture<Introduction> meet(String nodeId, Introduction own);
  }

  /** Why no cluster may be founded before a moment. */
  private record Objection(String why, long untilNanos) {}

  /**
   * @param configured the node's id, its list of nodes, and the cluster id if it is given one
   * @param quiet how long it first listens for a cluster that still counts it as a member
   */
  public FirstStart(
      DataDirectory directory,
      Introduction configured,
      Duration quiet,
      Network network,
      ControlLoop loop)
      throws IOException {
    this.directory = directory;
    this.network = network;
    this.loop = loop;
    this.serialExecutor = loop.serialExecutor();
    this.own = configured;
    this.objection = objection("it listens for a cluster that has it as a member", quiet);
    this.stored = IncarnationFile.read(directory);
    if (directory.identity().isFounder()) {
      store(stored.ticket() == null ? stored.holding(loop.platform().newId()) : stored);
    }
  }

  /** Whether a directory has not been part of a cluster yet. */
  public static boolean isDue(DataDirectory directory) throws IOException {
    return directory.isBlank() && IncarnationFile.read(directory).id() == null;
  }

  /**
   * Completes with the cluster id, once the directory has its identity. Fails with a {@link
   * DataDirectoryException} if the listed nodes have a cluster without this one.
   */
  public CompletableFuture<UUID> start() {
    round();
    return settled;
  }

  /** What it waits for. */
  public String obstacle() {
    return obstacle;
  }

  /** Answers another node, and heeds it if that lists this one. */
  public Introduction meet(Introduction caller) {
    Introduction answer = own;
    String address = answer.getNodesMap().get(answer.getNodeId());
    if (caller.getNodesOrDefault(answer.getNodeId(), "").equals(address)) {
      serialExecutor.execute(() -> guarded(() -> hear(caller)));
    }
    return answer;
  }

  private void hear(Introduction caller) throws IOException {
    if (wasProposed(caller)) {
      found(UUID.fromString(caller.getFoundingId()));
    } else {
      disagreement(caller).ifPresent(why -> objection = objection(why, QUIET));
    }
  }

  private Objection objection(String why, Duration time) {
    return new Objection(why, loop.nanoTime().getAsLong() + time.toNanos());
  }

  private void round() {
    Map<String, CompletableFuture<Introduction>> asked = introduceToAll();
    var _ =
        all(asked.values())
            .thenRunAsync(
                () -> {
                  guarded(() -> decide(asked));
                  if (stored.id() == null && !settled.isDone()) {
                    loop.after(PERIOD, this::round);
                  }
                },
                serialExecutor);
  }

  private Map<String, CompletableFuture<Introduction>> introduceToAll() {
    Introduction self = own;
    Map<String, CompletableFuture<Introduction>> asked = new TreeMap<>();
    self.getNodesMap().keySet().stream()
        .sorted()
        .filter(node -> !node.equals(self.getNodeId()))
        .forEach(node -> asked.put(node, network.meet(node, self)));
    return asked;
  }

  private static CompletableFuture<Void> all(Collection<CompletableFuture<Introduction>> answers) {
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .exceptionally(silent -> null);
  }

  private interface Step {
    void run() throws IOException;
  }

  private void guarded(Step step) {
    try {
      if (stored.id() == null && !settled.isDone()) {
        step.run();
      }
    } catch (IOException | RuntimeException e) {
      settled.completeExceptionally(e);
    }
  }

  private void decide(Map<String, CompletableFuture<Introduction>> asked) throws IOException {
    List<Introduction> answers = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    asked.forEach((node, answer) -> {
      if (answer.isCompletedExceptionally()) {
        String why = answer.handle((none, failure) -> failure.getMessage()).join();
        obstacles.add("node " + node + " at " + own.getNodesOrThrow(node) + ": " + why);
      } else {
        answers.add(answer.join());
        disagreement(answer.join()).ifPresent(obstacles::add);
      }
    });
    List<Introduction> members = answers.stream().filter(this::hasThisCluster).toList();
    if (members.stream().map(Introduction::getFoundingId).distinct().count() == 1) {
      follow(members);
      return;
    }
    Objection raised = objection;
    if (!directory.identity().isFounder()) {
      obstacles.add("cluster.join is true, so it founds no cluster");
    } else if (obstacles.isEmpty() && raised.untilNanos() - loop.nanoTime().getAsLong() > 0) {
      obstacles.add(raised.why());
    }
    if (obstacles.isEmpty()) {
      propose(answers);
    } else {
      await(String.join("; ", obstacles));
    }
  }

  private boolean hasThisCluster(Introduction other) {
    return !other.getFoundingId().isEmpty()
        && (own.getClusterId().isEmpty() || own.getClusterId().equals(other.getClusterId()));
  }

  private boolean wasProposed(Introduction other) {
    return stored.proposals().stream().map(UUID::toString).anyMatch(other.getFoundingId()::equals);
  }

  /** Why this node cannot found a cluster with another. */
  private Optional<String> disagreement(Introduction other) {
    String name = "node " + other.getNodeId();

    if (!other.getFoundingId().isEmpty()) {
      return Optional.of(
          name
              + " has a cluster of "
              + Introductions.describe(other)
              + ", incarnation "
              + other.getFoundingId()
              + ". To join it, give --join with the address of a member");
    }
    if (other.getTicket().isEmpty()) {
      return Optional.of(name + " only joins a cluster; give all founders cluster.bootstrap");
    }
    return other.getNodesMap().keySet().equals(own.getNodesMap().keySet())
            && other.getClusterId().equals(own.getClusterId())
        ? Optional.empty()
        : Optional.of(bothLists(other));
  }

  private String bothLists(Introduction other) {
    return "node "
        + other.getNodeId()
        + " lists "
        + Introductions.describe(other)
        + ", but this node lists "
        + Introductions.describe(own)
        + ". Give all founders the same cluster.nodes and cluster.id";
  }

  private void propose(List<Introduction> others) throws IOException {
    Map<String, String> tickets = new TreeMap<>(Map.of(own.getNodeId(), own.getTicket()));
    others.forEach(other -> tickets.put(other.getNodeId(), other.getTicket()));
    UUID proposal = UUID.nameUUIDFromBytes((own.getClusterId() + tickets).getBytes(UTF_8));
    if (!proposal.toString().equals(own.getProposal())) {
      store(stored.proposing(proposal));
    }
    if (others.stream().map(Introduction::getProposal).allMatch(own.getProposal()::equals)) {
      found(proposal);
    } else {
      await(
          others.stream()
              .filter(other -> !other.getNodesMap().equals(own.getNodesMap()))
              .findFirst()
              .map(this::bothLists)
              .orElse("the founders " + tickets.keySet() + " have not all reached each other yet"));
    }
  }

  private void follow(List<Introduction> members) throws IOException {
    Introduction member = members.get(0);
    UUID founding = UUID.fromString(member.getFoundingId());
    if (wasProposed(member)) {
      found(founding);
      return;
    }
    // A typo in the list must not add a node to a cluster.
    if (directory.identity().isFounder()
        && members.stream().noneMatch(each -> each.containsNodes(own.getNodeId()))) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.WIPED,
          "this node lists "
              + Introductions.describe(own)
              + ", but node "
              + member.getNodeId()
              + " has a cluster of "
              + Introductions.describe(member)
              + ". To found a cluster, empty that node's data directory, and give all founders the"
              + " same cluster.nodes. To add this node to that cluster, set cluster.join=true");
    }
    UUID cluster = UUID.fromString(member.getClusterId());
    settle(NodeIdentity.ofNewPeer(cluster, own.getNodeId(), loop.platform().newId()), founding);
  }

  private void found(UUID founding) throws IOException {
    UUID cluster =
        own.getClusterId().isEmpty()
            ? UUID.nameUUIDFromBytes(founding.toString().getBytes(UTF_8))
            : UUID.fromString(own.getClusterId());
    settle(new NodeIdentity(cluster, own.getNodeId(), own.getNodeId()), founding);
  }

  private void settle(NodeIdentity identity, UUID founding) throws IOException {
    directory.assume(identity);
    store(stored.belongingTo(founding, Set.of()));
    LOG.info(
        "{} cluster {} as Raft peer {}",
        identity.isFounder() ? "founds" : "joins",
        identity.clusterId(),
        identity.peerId());
    // The other founders need not wait until this one has started, and answers again.
    var _ = all(introduceToAll().values()).thenRun(() -> settled.complete(identity.clusterId()));
  }

  private void store(IncarnationFile next) throws IOException {
    next.write(directory);
    stored = next;
    Introduction.Builder said = own.toBuilder();
    Optional.ofNullable(next.ticket()).map(UUID::toString).ifPresent(said::setTicket);
    next.proposals().stream().map(UUID::toString).forEach(said::setProposal);
    if (next.id() != null) {
      said.setClusterId(directory.identity().clusterId().toString());
      said.setFoundingId(next.id().toString());
    }
    own = said.build();
  }

  private void await(String why) {
    if (!why.equals(obstacle)) {
      obstacle = why;
      LOG.info("has an empty data directory, and waits: {}", why);
    }
  }
}
