package io.silkkv.ops.placement;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.status.ShardText;
import io.silkkv.router.KeyText;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code silkkv shard}: shows and changes the shards' ranges, groups, replicas and leaders. */
@Command(
    name = "shard",
    description = "Shows and changes shards: their ranges, replicas and groups.",
    mixinStandardHelpOptions = true)
public final class ShardCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  private ShardCommand() {}

  /** The command with its subcommands. */
  public static CommandLine commandLine(Console console) {
    return new CommandLine(new ShardCommand())
        .addSubcommand(new ListShards(console))
        .addSubcommand(new AddReplica(console))
        .addSubcommand(new RemoveReplica(console))
        .addSubcommand(new ReplaceReplica(console))
        .addSubcommand(new CancelChange(console))
        .addSubcommand(new SplitShard(console))
        .addSubcommand(new TransferLeader(console))
        .addSubcommand(new MergeShards(console))
        .addSubcommand(new HandOver(console));
  }

  @Override
  public void run() {
    CommandLine group = Objects.requireNonNull(spec).commandLine();
    throw new ParameterException(
        group, "name a command: " + String.join(", ", group.getSubcommands().keySet()));
  }

  private static Predicate<Shard> is(long shardId) {
    return shard -> shard.shardId() == shardId;
  }

  /** Lists the shards. */
  @Command(
      name = "list",
      description = "Shows the shards: key ranges, leaders, replicas, groups and pending changes.",
      mixinStandardHelpOptions = true)
  private static final class ListShards implements Callable<Integer> {
    private static final int DEADLINE_SECONDS = 5;

    private final Console console;
    @Mixin private ConnectionOptions cluster = new ConnectionOptions();

    ListShards(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
        ClusterMap map = admin.map();
        Table table =
            new Table("SHARD", "FROM", "TO", "EPOCH", "LEADER", "REPLICAS", "GROUP", "PENDING");
        for (Shard shard : map.shards().all()) {
          table.row(
              shard.shardId(),
              ShardText.from(shard),
              ShardText.to(shard),
              shard.epoch(),
              map.leaders().getOrDefault(shard.shardId(), "none"),
              ShardText.replicas(shard.replicas()),
              ShardText.group(shard.groupNumber())
                  + (map.shards().pinned(shard.shardId()) ? " (pinned)" : ""),
              String.join("; ", ShardText.operations(map.shards(), shard)));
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
        String from = from();
        if (to() == null && from != null) {
          loss(admin.map().shards(), from).ifPresent(console::report);
        }
        options.decide(console, () -> admin.changeReplicas(shard, to(), from()));
        return options.await(
            console,
            admin,
            is(shard),
            map -> ChangeProgress.ofReplicas(map.shards(), shard, to(), from()));
      }
    }

    /** What the shard loses with its replica on a node; empty if that one is surplus. */
    private Optional<String> loss(ShardMap map, String node) {
      return Optional.ofNullable(map.byId(shard))
          .filter(found -> found.replicaOn(node) != null)
          .map(found -> found.replicas().size() - 1)
          .filter(left -> left > 0 && left < map.policy().replicas())
          .map(left ->
              "shard "
                  + shard
                  + " would keep "
                  + left
                  + " of "
                  + map.policy().replicas()
                  + " replicas, so "
                  + (left == 1 ? "one lost disk loses its data" : "fewer nodes may fail")
                  + "; none is added until 'silkkv placement release'");
    }
  }

  /** Adds a replica. */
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

  /** Removes a replica. */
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

  /** Moves a replica. */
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

  /** Withdraws the pending changes of a shard's replicas. */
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
        Shard before = admin.map().shards().byId(shard);
        if (before == null) {
          throw new OpsException(ExitCode.BAD_INPUT, "there is no shard " + shard);
        }
        admin.cancelChange(shard);
        return options.await(
            console, admin, is(shard), map -> ChangeProgress.ofCancel(map.shards(), before));
      }
    }
  }

  /** Splits a shard. */
  @Command(
      name = "split",
      description = "Splits a shard: the keys from one on become a shard of their own.",
      mixinStandardHelpOptions = true)
  private static final class SplitShard implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "SHARD",
        description = "Number of the shard.")
    private @Nullable Long shard;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "KEY",
        description = "First key of the new shard; \\xNN stands for a byte.")
    private @Nullable String key;

    @Option(
        names = "--at",
        paramLabel = "KEY",
        description = "In the place of SHARD and KEY: splits whichever shard has this key.")
    private @Nullable String at;

    SplitShard(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      ByteString cut = cut();
      try (AdminClient admin = options.connect()) {
        long parent = shard != null ? shard : admin.map().shards().findBefore(cut).shardId();
        long child = options.decide(console, () -> admin.splitShard(parent, cut));
        console.err().println("the new shard is " + child);
        return options.await(
            console, admin, is(parent), map -> ChangeProgress.ofSplit(map.shards(), parent, child));
      }
    }

    private ByteString cut() {
      String text = shard == null ? at : key;
      if (text == null || (shard != null && at != null)) {
        throw new OpsException(ExitCode.BAD_INPUT, "give either SHARD and KEY, or --at KEY");
      }
      try {
        return KeyText.parse(text);
      } catch (IllegalArgumentException e) {
        throw new OpsException(ExitCode.BAD_INPUT, "KEY: " + e.getMessage(), e);
      }
    }
  }

  /** Merges two shards. */
  @Command(
      name = "merge",
      description = "Merges two adjacent shards on the same nodes into one with a new number.",
      mixinStandardHelpOptions = true)
  private static final class MergeShards implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "LEFT", description = "The shard with the lower keys.")
    private long left;

    @Parameters(index = "1", paramLabel = "RIGHT", description = "The shard that follows it.")
    private long right;

    MergeShards(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (AdminClient admin = options.connect()) {
        long merged = options.decide(console, () -> admin.mergeShards(left, right));
        console.err().println("the new shard is " + merged);
        return options.await(
            console, admin, is(left), map -> ChangeProgress.ofMerge(map.shards(), left, right));
      }
    }
  }

  /** Hands a shard over to another group. */
  @Command(
      name = "handover",
      description =
          "Moves a shard to another Raft group on the same nodes, and pins it there. Copies no data.",
      mixinStandardHelpOptions = true)
  private static final class HandOver implements Callable<Integer> {
    private final Console console;
    @Mixin private MemberOptions options = new MemberOptions();

    @Parameters(index = "0", paramLabel = "SHARD", description = "Number of the shard.")
    private long shard;

    @Parameters(
        index = "1",
        paramLabel = "GROUP",
        description = "The group that gets it, such as g2 or 2; 'new' for a group of its own.")
    private String group = "";

    HandOver(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      long wanted = wanted();
      try (AdminClient admin = options.connect()) {
        long target = options.decide(console, () -> admin.handOver(shard, wanted));
        if (wanted == AdminClient.NEW_GROUP) {
          console.err().println("the new group is " + target);
        }
        return options.await(
            console,
            admin,
            is(shard),
            map -> ChangeProgress.ofHandover(map.shards(), shard, target));
      }
    }

    private long wanted() {
      if (group.equals("new")) {
        return AdminClient.NEW_GROUP;
      }
      if (!group.matches("g?[1-9][0-9]{0,17}")) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "GROUP is '" + group + "'; name one that 'silkkv status' shows, such as g2, or 'new'");
      }
      return Long.parseLong(group.replace("g", ""));
    }
  }

  /** Transfers a leadership. */
  @Command(
      name = "transfer-leader",
      description = "Makes another replica lead a shard, and with it all shards of its group.",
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
        options.decide(console, () -> admin.moveLeader(shard, node));
        console.out().println("shard " + shard + " is led by " + node);
        return ExitCode.OK;
      }
    }
  }
}
