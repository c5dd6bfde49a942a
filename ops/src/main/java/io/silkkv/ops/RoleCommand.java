package io.silkkv.ops;

import com.google.protobuf.ByteString;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.KeyText;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.ChangeRulesRequest.RoleGrant;
import io.silkkv.v1.PrefixGrant;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Roles and their key prefixes. */
@Command(
    name = "role",
    description = "Manages roles, which allow reading and writing key prefixes.",
    mixinStandardHelpOptions = true)
final class RoleCommand {
  private final Console console;

  RoleCommand(Console console) {
    this.console = console;
  }

  /** A right of a role on a prefix. */
  static final class GrantArguments {
    @Parameters(index = "0", paramLabel = "ROLE")
    private String role = "";

    @Parameters(index = "1", paramLabel = "RIGHT", description = "read, write or readwrite.")
    private String right = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "All keys that start so. There are no wildcards.")
    private DataArgument prefix = new DataArgument("");

    @Option(names = "--all-keys", description = "In the place of PREFIX.")
    private boolean allKeys;

    @Option(names = "--hex", description = "PREFIX is hex digits.")
    private boolean hex;

    RoleGrant parse() {
      if (!List.of("read", "write", "readwrite").contains(right)) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "RIGHT is '" + right + "', but must be read, write or readwrite");
      }
      // An unset shell variable must not grant everything.
      if (prefix.typed().isEmpty() != allKeys) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "give either a PREFIX that is not empty, or --all-keys");
      }
      return RoleGrant.newBuilder()
          .setRole(role)
          .setGrant(
              PrefixGrant.newBuilder()
                  .setPrefix(ByteString.copyFrom(prefix.bytes(hex)))
                  .setRead(right.contains("read"))
                  .setWrite(right.contains("write")))
          .build();
    }
  }

  @Command(
      name = "add",
      description = "Adds a role without rights.",
      mixinStandardHelpOptions = true)
  void add(@Mixin Cluster cluster, @Parameters(paramLabel = "ROLE") String role) {
    var change = ChangeRulesRequest.newBuilder().setAddRole(role);
    AccessCalls.change(console, cluster, change, "added role " + role);
  }

  @Command(
      name = "remove",
      description = "Removes a role, also from its users.",
      mixinStandardHelpOptions = true)
  void remove(@Mixin Cluster cluster, @Parameters(paramLabel = "ROLE") String role) {
    var change = ChangeRulesRequest.newBuilder().setRemoveRole(role);
    AccessCalls.change(console, cluster, change, "removed role " + role);
  }

  @Command(
      name = "grant",
      description = "Gives a role a right on a prefix.",
      mixinStandardHelpOptions = true)
  void grant(@Mixin Cluster cluster, @Mixin GrantArguments arguments) {
    RoleGrant grant = arguments.parse();
    String done = "granted " + text(grant.getGrant()) + " to role " + grant.getRole();
    AccessCalls.change(
        console, cluster, ChangeRulesRequest.newBuilder().setGrantPrefix(grant), done);
  }

  @Command(
      name = "revoke",
      description = "Takes back a right on exactly this prefix.",
      mixinStandardHelpOptions = true)
  void revoke(@Mixin Cluster cluster, @Mixin GrantArguments arguments) {
    RoleGrant grant = arguments.parse();
    String done = "revoked " + text(grant.getGrant()) + " from role " + grant.getRole();
    AccessCalls.change(
        console, cluster, ChangeRulesRequest.newBuilder().setRevokePrefix(grant), done);
  }

  @Command(
      name = "list",
      description = "Lists roles with their rights.",
      mixinStandardHelpOptions = true)
  void list(@Mixin Cluster cluster) {
    Table table = new Table("ROLE", "RIGHTS");
    table.row("admin", "everything (built in)");
    table.row("monitor", "status, events and metrics (built in)");
    new TreeMap<>(AccessCalls.ask(cluster, AccessClient::rules).getRolesMap())
        .forEach((name, role) -> table.row(name, text(role.getGrantsList())));
    console.out().print(table);
  }

  static String text(List<PrefixGrant> grants) {
    return grants.isEmpty()
        ? "none"
        : grants.stream().map(RoleCommand::text).collect(Collectors.joining(", "));
  }

  private static String text(PrefixGrant grant) {
    String keys =
        grant.getPrefix().isEmpty() ? "all keys" : '"' + KeyText.format(grant.getPrefix()) + '"';
    return (grant.getRead() ? "read" : "") + (grant.getWrite() ? "write" : "") + " on " + keys;
  }
}
