package io.silkkv.ops;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.KeyText;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Which nodes hold a shard, and which of them leads it. */
@Command(
    name = "shard",
    description = "Shows and changes the replicas of shards.",
    mixinStandardHelpOptions = true)
final class ShardCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  private ShardCommand() {}

  /** The group with its commands. */
  static CommandLine commandLine(Console console) {
    return new CommandLine(new ShardCommand())
        .addSubcommand(new ListShards(console))
        .addSubcommand(new AddReplica(console))
        .addSubcommand(new RemoveReplica(console))
        .addSubcommand(new ReplaceReplica(console))
        .addSubcommand(new CancelChange(console))
        .addSubcommand(new SplitShard(console))
        .addSubcommand(new TransferLeader(console));
  }

  @Override
  public void run() {
    CommandLine group = Objects.requireNonNull(spec).commandLine();
    throw new ParameterException(
        group, "name a command: " + String.join(", ", group.getSubcommands().keySet()));
  }

  /**
   * What is left of a change of replicas, as text; empty when it is made.
   *
   * @throws OpsException when it has ended in another way
   */
  static String left(Shard shard, @Nullable String to, @Nullable String from) {
    ReplicaRef added = to == null ? null : shard.replicaOn(to);
    ReplicaRef removed = from == null ? null : shard.replicaOn(from);
    if ((to != null && added == null) || isVoter(removed)) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "not done: the change was cancelled, or another one came first; " + describe(shard));
    }
    return removed == null && (to == null || isVoter(added)) ? "" : describe(shard);
  }

  /** Like {@link #left}, for a withdrawal. */
  static String leftToCancel(Shard before, Shard now) {
    if (now.withdrawing()) {
      return describe(now);
    }
    if (!voters(now).equals(voters(before))) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "too late, the voters have changed; " + describe(now));
    }
    return "";
  }

  private static List<String> voters(Shard shard) {
    return shard.replicas().stream()
        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
        .map(ReplicaRef::peerId)
        .toList();
  }

  private static boolean isVoter(@Nullable ReplicaRef replica) {
    return replica != null && replica.role() == ReplicaRef.Role.VOTER;
  }

  private static Shard shard(ClusterMap map, long shardId) {
    Shard shard = map.shards().byId(shardId);
    if (shard == null) {
      throw new OpsException(ExitCode.BAD_INPUT, "there is no shard " + shardId);
    }
    return shard;
  }

  static String describe(Shard shard) {
    return "shard " + shard.shardId() + ": " + replicas(shard) + split(shard);
  }

  private static String split(Shard shard) {
    Shard.Split split = shard.split();
    return split == null
        ? ""
        : "; splits at " + KeyText.format(split.at()) + " into shard " + split.newShardId();
  }

  private static String replicas(Shard shard) {
    return shard.replicas().stream().map(ReplicaRef::describe).collect(Collectors.joining(", "));
  }

  /** Shows them. */
  @Command(
      name = "list",
      description = "Shows the shards, their key ranges, replicas and leaders.",
      mixinStandardHelpOptions = true)
  private static final class ListShards implements Callable<Integer> {
    private static final int DEADLINE_SECONDS = 5;

    private final Console console;
    @Mixin private Cluster cluster = new Cluster();

    ListShards(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin =
          new AdminClient(cluster.endpoints(), cluster.deadline(DEADLINE_SECONDS))) {
        ClusterMap map = admin.map();
        Table table = new Table("SHARD", "FROM", "TO", "EPOCH", "LEADER", "REPLICAS");
        for (Shard shard : map.shards().all()) {
          boolean meta = shard.shardId() == ShardMap.META_SHARD_ID;
          ByteString end = shard.end();
          table.row(
              shard.shardId(),
              meta ? "(meta)" : shard.start().isEmpty() ? "-" : KeyText.format(shard.start()),
              meta ? "" : end == null ? "-" : KeyText.format(end),
              shard.epoch(),
              map.leaders().getOrDefault(shard.shardId(), "none"),
              replicas(shard) + split(shard));
        }
        console.out().print(table);
        return ExitCode.OK;
      }
    }
  }

  /** A change of the replicas of a shard, and the wait until the group has made it. */
  private abstract static sealed class ReplicaChange implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "SHARD", description = "Number of the shard.")
    private long shard;

    ReplicaChange(Console console) {
      this.console = console;
    }

    /** The node that gets a replica; null for none. */
    abstract @Nullable String to();

    /** The node that gives its replica up; null for none. */
    abstract @Nullable String from();

    @Override
    public final Integer call() {
      try (AdminClient admin = options.connect()) {
        admin.changeReplicas(shard, to(), from());
        return options.await(console, admin, map -> left(shard(map, shard), to(), from()));
      }
    }
  }

  /** Adds one. */
  @Command(
      name = "add-replica",
      description = "Adds a replica of a shard on a node; it votes once it has caught up.",
      mixinStandardHelpOptions = true)
  private static final class AddReplica extends ReplicaChange {
    @Parameters(index = "1", paramLabel = "NODE", description = "The node that gets a replica.")
    private String node = "";

    AddReplica(Console console) {
      super(console);
    }

    @Override
    String to() {
      return node;
    }

    @Override
    @Nullable String from() {
      return null;
    }
  }

  /** Removes one. */
  @Command(
      name = "remove-replica",
      description = "Removes the replica of a shard from a node, with its files.",
      mixinStandardHelpOptions = true)
  private static final class RemoveReplica extends ReplicaChange {
    @Parameters(index = "1", paramLabel = "NODE", description = "The node that gives it up.")
    private String node = "";

    RemoveReplica(Console console) {
      super(console);
    }

    @Override
    @Nullable String to() {
      return null;
    }

    @Override
    String from() {
      return node;
    }
  }

  /** Moves one. */
  @Command(
      name = "replace-replica",
      description = "Moves a replica of a shard to another node.",
      mixinStandardHelpOptions = true)
  private static final class ReplaceReplica extends ReplicaChange {
    @Parameters(index = "1", paramLabel = "FROM", description = "The node that gives it up.")
    private String from = "";

    @Parameters(index = "2", paramLabel = "TO", description = "The node that gets it.")
    private String to = "";

    ReplaceReplica(Console console) {
      super(console);
    }

    @Override
    String to() {
      return to;
    }

    @Override
    String from() {
      return from;
    }
  }

  /** Withdraws what is pending. */
  @Command(
      name = "cancel",
      description = "Withdraws the pending changes of a shard's replicas.",
      mixinStandardHelpOptions = true)
  private static final class CancelChange implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "SHARD", description = "Number of the shard.")
    private long shard;

    CancelChange(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin = options.connect()) {
        Shard before = shard(admin.map(), shard);
        admin.cancelChange(shard);
        return options.await(console, admin, map -> leftToCancel(before, shard(map, shard)));
      }
    }
  }

  /** Makes two of one. */
  @Command(
      name = "split",
      description = "Splits a shard: the keys from one on become a shard of their own.",
      mixinStandardHelpOptions = true)
  private static final class SplitShard implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "SHARD", description = "Number of the shard.")
    private long shard;

    @Parameters(
        index = "1",
        paramLabel = "KEY",
        description = "First key of the new shard; \\xNN stands for a byte.")
    private String key = "";

    SplitShard(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin = options.connect()) {
        ByteString at = at();
        admin.splitShard(shard, at);
        return options.await(
            console,
            admin,
            map -> map.shards().find(at).start().equals(at) ? "" : describe(shard(map, shard)));
      }
    }

    private ByteString at() {
      try {
        return KeyText.parse(key);
      } catch (IllegalArgumentException e) {
        throw new OpsException(ExitCode.BAD_INPUT, "KEY: " + e.getMessage(), e);
      }
    }
  }

  /** Moves the lead. */
  @Command(
      name = "transfer-leader",
      description = "Makes another replica lead a shard.",
      mixinStandardHelpOptions = true)
  private static final class TransferLeader implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "SHARD", description = "Number of the shard.")
    private long shard;

    @Parameters(index = "1", paramLabel = "NODE", description = "The node that is to lead.")
    private String node = "";

    TransferLeader(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin = options.connect()) {
        admin.moveLeader(shard, node);
        console.out().println("shard " + shard + " is led by " + node);
        return ExitCode.OK;
      }
    }
  }
}
