package io.silkkv.ops.access;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.KeyText;
import io.silkkv.router.Plural;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.ChangeRulesRequest.LimitedRole;
import io.silkkv.v1.ChangeRulesRequest.RoleGrant;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.RoleLimits;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code silkkv role}: manages roles and their key prefixes. */
@Command(
    name = "role",
    description = "Manages roles, which allow reading and writing key prefixes.",
    mixinStandardHelpOptions = true)
public final class RoleCommand {
  private final Console console;

  public RoleCommand(Console console) {
    this.console = console;
  }

  /** A permission of a role on a prefix. */
  static final class GrantArguments {
    @Parameters(index = "0", paramLabel = "ROLE")
    private String role = "";

    @Parameters(index = "1", paramLabel = "PERMISSION", description = "read, write or readwrite.")
    private String permission = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "All keys with this prefix. There are no wildcards.")
    private DataArgument prefix = new DataArgument("");

    @Option(names = "--all-keys", description = "All keys, instead of PREFIX.")
    private boolean allKeys;

    @Option(names = "--hex", description = "PREFIX is hex digits.")
    private boolean hex;

    RoleGrant parse() {
      if (!List.of("read", "write", "readwrite").contains(permission)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "PERMISSION is '" + permission + "', but must be read, write or readwrite");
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
                  .setRead(permission.contains("read"))
                  .setWrite(permission.contains("write")))
          .build();
    }
  }

  /** All limits of a role. */
  static final class LimitArguments {
    @Parameters(paramLabel = "ROLE")
    private String role = "";

    @Option(names = "--calls", paramLabel = "N", description = "Calls per second and node.")
    private @Nullable Long calls;

    @Option(
        names = "--bytes",
        paramLabel = "SIZE",
        description = "Bytes of requests and replies per second and node, such as 10MB.")
    private @Nullable String bytes;

    @Option(names = "--background", description = "Treat the role's calls as background calls.")
    private boolean background;

    @Option(names = "--none", description = "Removes all its limits.")
    private boolean none;

    LimitedRole parse() {
      if (none == (calls != null || bytes != null || background)) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "give any of --calls, --bytes and --background, or else --none");
      }
      RoleLimits.Builder limits = RoleLimits.newBuilder().setBackground(background);
      if (calls != null) {
        limits.setCallsPerSecond(positive("--calls", calls));
      }
      if (bytes != null) {
        limits.setBytesPerSecond(positive("--bytes", ByteSize.parseRate("--bytes", bytes)));
      }
      return LimitedRole.newBuilder().setRole(role).setLimits(limits).build();
    }

    private static long positive(String option, long rate) {
      if (rate < 1) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            option + " is " + rate + ", but must be 1 or more; leave it out for no limit");
      }
      return rate;
    }
  }

  @Command(
      name = "add",
      description = "Adds a role without permissions.",
      mixinStandardHelpOptions = true)
  void add(@Mixin ChangeOptions cluster, @Parameters(paramLabel = "ROLE") String role) {
    var change = ChangeRulesRequest.newBuilder().setAddRole(role);
    cluster.change(console, change, "added role " + role);
  }

  @Command(
      name = "remove",
      description = "Removes a role, also from its users.",
      mixinStandardHelpOptions = true)
  void remove(@Mixin ChangeOptions cluster, @Parameters(paramLabel = "ROLE") String role) {
    var change = ChangeRulesRequest.newBuilder().setRemoveRole(role);
    cluster.change(console, change, "removed role " + role);
  }

  @Command(
      name = "grant",
      description = "Gives a role a permission on a prefix.",
      mixinStandardHelpOptions = true)
  void grant(@Mixin ChangeOptions cluster, @Mixin GrantArguments arguments) {
    RoleGrant grant = arguments.parse();
    String done = "granted " + text(grant.getGrant()) + " to role " + grant.getRole();
    cluster.change(console, ChangeRulesRequest.newBuilder().setGrantPrefix(grant), done);
  }

  @Command(
      name = "revoke",
      description = "Takes back a permission on exactly this prefix.",
      mixinStandardHelpOptions = true)
  void revoke(@Mixin ChangeOptions cluster, @Mixin GrantArguments arguments) {
    RoleGrant grant = arguments.parse();
    String done = "revoked " + text(grant.getGrant()) + " from role " + grant.getRole();
    cluster.change(console, ChangeRulesRequest.newBuilder().setRevokePrefix(grant), done);
  }

  @Command(
      name = "limit",
      description = "Replaces the limits that the users of a role share.",
      mixinStandardHelpOptions = true)
  void limit(@Mixin ChangeOptions cluster, @Mixin LimitArguments arguments) {
    LimitedRole limited = arguments.parse();
    String done = "limits of role " + limited.getRole() + ": " + text(limited.getLimits());
    cluster.change(console, ChangeRulesRequest.newBuilder().setLimitRole(limited), done);
  }

  @Command(
      name = "list",
      description = "Lists roles with their permissions and limits.",
      mixinStandardHelpOptions = true)
  void list(@Mixin ConnectionOptions cluster) {
    Table table = new Table("ROLE", "RIGHTS");
    table.row("admin", "everything (built in)");
    table.row("monitor", "status, events and metrics (built in)");
    new TreeMap<>(AccessCalls.ask(cluster, AccessClient::rules).getRolesMap())
        .forEach((name, role) -> table.row(name, text(role)));
    console.out().print(table);
  }

  private static String text(AccessRole role) {
    return text(role.getGrantsList())
        + (role.hasLimits() ? "; limits: " + text(role.getLimits()) : "");
  }

  static String text(RoleLimits limits) {
    StringJoiner parts = new StringJoiner(", ").setEmptyValue("none");
    if (limits.getBackground()) {
      parts.add("background");
    }
    if (limits.getCallsPerSecond() > 0) {
      parts.add(Plural.of(limits.getCallsPerSecond(), "call") + "/s");
    }
    if (limits.getBytesPerSecond() > 0) {
      parts.add(ByteSize.text(limits.getBytesPerSecond()) + "/s");
    }
    return parts.toString();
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
