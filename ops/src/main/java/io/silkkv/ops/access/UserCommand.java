package io.silkkv.ops.access;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Table;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.ChangeRulesRequest.UserRoles;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code silkkv user}: manages users and their roles. */
@Command(
    name = "user",
    description = "Manages users. A user calls with a token, or a certificate with its name.",
    mixinStandardHelpOptions = true)
public final class UserCommand {
  private final Console console;

  public UserCommand(Console console) {
    this.console = console;
  }

  @Command(name = "add", description = "Adds a user.", mixinStandardHelpOptions = true)
  void add(
      @Mixin ChangeOptions cluster,
      @Option(names = "--role", paramLabel = "ROLE", split = ",", description = "Its roles.")
          @Nullable List<String> roles,
      @Parameters(paramLabel = "USER") String user) {
    var change =
        ChangeRulesRequest.newBuilder().setAddUser(of(user, roles == null ? List.of() : roles));
    cluster.change(console, change, "added user " + user);
  }

  @Command(
      name = "remove",
      description = "Removes a user and its tokens.",
      mixinStandardHelpOptions = true)
  void remove(@Mixin ChangeOptions cluster, @Parameters(paramLabel = "USER") String user) {
    var change = ChangeRulesRequest.newBuilder().setRemoveUser(user);
    cluster.change(console, change, "removed user " + user);
  }

  @Command(name = "grant", description = "Gives roles to a user.", mixinStandardHelpOptions = true)
  void grant(
      @Mixin ChangeOptions cluster,
      @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE") List<String> roles) {
    var change = ChangeRulesRequest.newBuilder().setGrantRoles(of(user, roles));
    cluster.change(console, change, "granted " + String.join(", ", roles) + " to user " + user);
  }

  @Command(
      name = "revoke",
      description = "Takes roles from a user.",
      mixinStandardHelpOptions = true)
  void revoke(
      @Mixin ChangeOptions cluster,
      @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE") List<String> roles) {
    var change = ChangeRulesRequest.newBuilder().setRevokeRoles(of(user, roles));
    cluster.change(console, change, "revoked " + String.join(", ", roles) + " from user " + user);
  }

  @Command(
      name = "list",
      description = "Lists users with their roles.",
      mixinStandardHelpOptions = true)
  void list(@Mixin ConnectionOptions cluster) {
    Table table = new Table("USER", "ROLES");
    new TreeMap<>(AccessCalls.ask(cluster, AccessClient::rules).getUsersMap())
        .forEach((name, user) -> table.row(name, String.join(",", user.getRolesList())));
    console.out().print(table);
  }

  private static UserRoles.Builder of(String user, List<String> roles) {
    return UserRoles.newBuilder().setUser(user).addAllRoles(roles);
  }
}
