package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the Raft groups that the shard map gives this node, and deletes the groups and shards that
 * it does not give it any more.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Nothing is deleted before this process has read a map from the meta shard. The copy on disk
 *       may be from before a replica was added.
 *   <li>A replica is deleted only if its group, too, has committed the removal ({@link Removals}).
 *       The map drops a replica whose disk seems lost before Raft does, and that disk may come back
 *       as a part of the only majority.
 *   <li>The copy of the map is stored after that map's groups are opened, and before others are
 *       deleted. So a voter that the copy lists has run here.
 *   <li>Such a voter does not vote if its files are gone, because it may have promised votes and
 *       entries that it no longer knows. Any other group is new to this node, which votes in it at
 *       once.
 * </ol>
 *
 * <p>Why: an empty directory does not tell a new replica from a lost one. A ban on all empty
 * replicas would keep a new group from ever electing a leader, so the stored map is the record of
 * what has run here.
 *
 * <p>Confined to its thread, except {@link #mayEnd} and {@link #hasAskedGroups}.
 */
public final class ReplicaKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaKeeper.class);

  /** Half a minute of calls of {@link #mayEnd}, for a node that has others to ask. */
  static final int POLLS_IN_DOUBT = 300;

  /** A group may need a shard's files for a while after the map has let go of them. */
  static final int ROUNDS_PER_SWEEP = 10;

  /**
   * The meta group and the first data group. The others depend on the processors of the founder
   * that writes the first map.
   */
  private static final int CERTAIN_GROUPS = 2;

  /** What can be done to the groups and files of this node. */
  public interface Storage {
    /** Bans a voter from voting if its files are gone. */
    void expect(GroupSpec spec);

    void open(GroupSpec spec);

    /** Tells Raft where peers are, whatever the logs say. */
    void introduce(List<PeerSpec> peers);

    /** The groups on the disk, open or not. */
    Set<UUID> running();

    /** The groups of which anything is in the shards' directory, even without a log. */
    Set<Long> withFiles();

    /** Deletes a group's log, but not its shards. */
    void remove(UUID groupId);

    /** Deletes the shards that are not wanted and that no group needs. */
    void sweep(LongPredicate wanted);

    /** Replaces the map that the node starts with. */
    void store(ShardMap map);
  }

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory open;
  private final Storage storage;
  private final Removals removals;
  private final Runnable refreshMap;

  /** Calls of {@link #mayEnd} so far, by group. */
  private final Map<Long, Integer> polls = new ConcurrentHashMap<>();

  /** Groups that may have run here before the start, and are not open yet. */
  private final Set<Long> mayHaveRun = new HashSet<>();

  /** Groups that had files at the start, and were not removed since. */
  private final Set<UUID> found = new HashSet<>();

  /** Whether a solo group here may have yet to apply a split that makes another group. */
  private boolean mayLackSplits;

  private long storedVersion;
  private long rounds;

  /** Of the round under way; one group that fails must not keep the others waiting. */
  private @Nullable RuntimeException failure;

  /** Written by its thread. */
  private volatile boolean askedGroups;

  /**
   * @param peerId this node's Raft peer id
   * @param open what is open now
   * @param refreshMap reads the map again soon
   */
  public ReplicaKeeper(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory open,
      Storage storage,
      Peers peers,
      Runnable refreshMap) {
    this.peerId = peerId;
    this.maps = maps;
    this.open = open;
    this.storage = storage;
    this.removals = new Removals(peerId, peers);
    this.refreshMap = refreshMap;
  }

  /**
   * Opens the groups of the map that the node starts with; throws when one fails.
   *
   * @param started groups that may have run here, besides those of a stored map
   */
  public void start(Set<Long> started) {
    ShardMap map = maps.map();
    introduceNodes();
    mayHaveRun.addAll(started);
    storage.withFiles().forEach(number -> found.add(ShardMap.groupId(map.clusterId(), number)));
    askedGroups = found.isEmpty() && storage.running().isEmpty();
    List<Group> groups = map.groups();
    if (maps.confirmed()) {
      storedVersion = map.version();
      mayLackSplits = FeatureLevel.splitsIntoGroups(map);

      groups.stream()
          .filter(group -> group.replicaOf(peerId) != null)
          .forEach(group -> mayHaveRun.add(group.number()));
    } else {
      groups = groups.subList(0, CERTAIN_GROUPS);
    }
    prepare(map, groups).forEach(this::open);
  }

  /**
   * Opens what is missing and removes what is not wanted. Call it twice a second or so.
   *
   * @throws IllegalStateException when that failed for a group; all others were dealt with
   */
  public void follow() {
    // Before the map, which is then at least as new.
    boolean mayRemove = maps.readSinceStart();
    if (!maps.confirmed()) {
      return;
    }
    ShardMap map = maps.recorded();
    introduceNodes();
    failure = null;
    boolean complete = true;
    for (GroupSpec spec : prepare(map, map.groups())) {
      complete &= !awaitsSplit(spec) && attempt("open group " + spec.number(), () -> open(spec));
    }
    if (mayRemove) {
      removeUnlisted(map, complete);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * @param complete whether all groups of the map are open
   */
  private void removeUnlisted(ShardMap map, boolean complete) {
    assert maps.readSinceStart() : "a stored map may lack a replica that was added since";
    Set<Long> unlisted =
        Stream.concat(storage.running().stream(), found.stream())
            .filter(id -> hasLeft(map, id))
            .map(UUID::getLeastSignificantBits)
            .collect(Collectors.toCollection(TreeSet::new));
    unlisted.addAll(closedLearners(map));
    Optional<Set<Long>> answer = removals.committed(map, Set.copyOf(unlisted));
    Set<Long> gone = answer.orElse(Set.of());
    assert unlisted.containsAll(gone) : "the map and the group must agree on a removal";
    if (map.version() != storedVersion && (complete || !gone.isEmpty())) {
      storedVersion = map.version();
      storage.store(map);
    }
    for (long number : gone) {
      UUID groupId = ShardMap.groupId(map.clusterId(), number);
      LOG.info("group {} has let go of its replica on this node: removing it", number);
      if (attempt("remove group " + number, () -> storage.remove(groupId))) {
        found.remove(groupId);
        unlisted.remove(number);
        polls.remove(number);
      }
    }
    askedGroups |= answer.isPresent();
    if (complete && (rounds++ % ROUNDS_PER_SWEEP == 0 || !gone.isEmpty())) {
      // Which shards a group that stays will need is in its log, which may not be applied yet.
      storage.sweep(shardId -> {
        Shard shard = map.byId(shardId);
        if (shard == null) {
          return map.keeps(peerId, shardId) || !unlisted.isEmpty();
        }
        return unlisted.contains(shard.groupNumber())
            || (map.keeps(peerId, shardId) && !gone.contains(shard.groupNumber()));
      });
    }
  }

  /**
   * Replicas that Raft has removed and closed, and that the map adds again. This node may never see
   * a map without them. They go like unlisted ones, and the next round opens empty ones.
   */
  private List<Long> closedLearners(ShardMap map) {
    return open.groups().stream()
        .filter(group -> role(map, group.number()) == ReplicaRef.Role.LEARNER)
        .filter(group -> group.state().role() == ReplicaState.Role.STOPPED)
        .map(group -> group.number())
        .toList();
  }

  private ReplicaRef.@Nullable Role role(ShardMap map, long number) {
    Group group = map.group(number);
    ReplicaRef own = group == null ? null : group.replicaOf(peerId);
    return own == null ? null : own.role();
  }

  /**
   * Whether replicas that Raft removed while this disk was away had their chance to go. A join
   * before that would add them again, with logs that Raft has closed.
   */
  public boolean hasAskedGroups() {
    return askedGroups;
  }

  private void introduceNodes() {
    storage.introduce(
        maps.map().nodes().stream()
            .map(node -> new PeerSpec(node.peerId(), node.raftAddress()))
            .toList());
  }

  /**
   * Whether a solo group may still leave a copy for this voter. Opened before that, it would be
   * empty, and no candidate counts the vote of an empty log.
   */
  private boolean awaitsSplit(GroupSpec spec) {
    return mayLackSplits
        && !spec.peers().isEmpty()
        && open.groups().stream()
            .anyMatch(group -> group.number() != ShardMap.META_SHARD_ID && !group.founded());
  }

  private void open(GroupSpec spec) {
    storage.open(spec);
    mayHaveRun.remove(spec.number());
  }

  /**
   * The groups to open. All losses are noted first, because opening one makes the disk look used.
   */
  private List<GroupSpec> prepare(ShardMap map, List<Group> groups) {
    List<GroupSpec> missing = new ArrayList<>();
    for (Group group : groups) {
      ReplicaRef own = group.replicaOf(peerId);
      if (own == null || open.group(group.number()) != null) {
        continue;
      }
      // Whoever is being added starts without members: the leader tells it who they are.
      boolean learner = own.role() == ReplicaRef.Role.LEARNER;
      GroupSpec spec = spec(map, group.number(), learner ? List.of() : voters(map, group));
      if (!learner && mayHaveRun.contains(group.number())) {
        storage.expect(spec);
      }
      missing.add(spec);
    }
    return missing;
  }

  private boolean hasLeft(ShardMap map, UUID groupId) {
    long number = groupId.getLeastSignificantBits();
    return groupId.equals(ShardMap.groupId(map.clusterId(), number)) && hasLeft(map, number);
  }

  private boolean hasLeft(ShardMap map, long number) {
    Group group = map.group(number);
    return group == null ? number <= map.highestId() : group.replicaOf(peerId) == null;
  }

  private static GroupSpec spec(ShardMap map, long number, List<PeerSpec> peers) {
    return new GroupSpec(ShardMap.groupId(map.clusterId(), number), peers);
  }

  private static List<PeerSpec> voters(ShardMap map, Group group) {
    return group.replicas().stream()
        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
        .map(replica -> new PeerSpec(replica.peerId(), map.node(replica.nodeId()).raftAddress()))
        .toList();
  }

  /** Whether it worked; if not, the next round tries again. */
  private boolean attempt(String what, Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException e) {
      failure = new IllegalStateException("cannot " + what + ": " + e, e);
      return false;
    }
  }

  /** Whether it is no surprise that Raft has closed a group on this node. */
  public boolean mayEnd(long number) {
    ShardMap map = maps.map();
    ReplicaRef.Role role = role(map, number);
    boolean expected = role == null ? hasLeft(map, number) : role == ReplicaRef.Role.LEAVING;
    if (!expected) {
      refreshMap.run();
    }
    // A node that was removed while it was down hears so from Raft first.
    boolean inDoubt = !maps.readSinceStart() || role == ReplicaRef.Role.LEARNER;
    return expected || (inDoubt && polls.merge(number, 1, Integer::sum) <= POLLS_IN_DOUBT);
  }
}
