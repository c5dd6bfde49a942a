package io.silkkv.ops.access;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Table;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.WhoAmIResponse;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code silkkv auth}: turns access control on or off. */
@Command(
    name = "auth",
    description = "Turns access control on or off, and shows who you are.",
    mixinStandardHelpOptions = true)
public final class AuthCommand {
  private final Console console;

  public AuthCommand(Console console) {
    this.console = console;
  }

  @Command(
      name = "enable",
      description = "Enforces users and roles. All nodes must be up and require TLS.",
      mixinStandardHelpOptions = true)
  void enable(@Mixin ConnectionOptions cluster) {
    var change = ChangeRulesRequest.newBuilder().setSetEnabled(true);
    AccessCalls.change(console, cluster, change, "access control is on");
  }

  @Command(
      name = "disable",
      description = "Gives all permissions to whoever can connect. Users and roles are kept.",
      mixinStandardHelpOptions = true)
  void disable(@Mixin ConnectionOptions cluster, @Mixin Confirmation confirmation) {
    console.report(
        "whoever can connect, removed users too, could read and delete all data, and nodes could"
            + " start without TLS");
    confirmation.ask(console, "Turn access control off?");
    var change = ChangeRulesRequest.newBuilder().setSetEnabled(false);
    AccessCalls.change(console, cluster, change, "access control is off");
  }

  @Command(
      name = "status",
      description = "Shows whether access control is on, and your user and permissions.",
      mixinStandardHelpOptions = true)
  void status(@Mixin ConnectionOptions cluster) {
    WhoAmIResponse me = AccessCalls.ask(cluster, access -> access.whoAmI(cluster.endpoints()));
    Table table = new Table("access control", me.getEnabled() ? "on" : "off");
    if (me.getUser().isEmpty()) {
      table.row("user", me.getNode() ? "a node, with all permissions" : "none");
    } else {
      table.row("user", me.getUser());
      table.row("roles", me.getRolesCount() == 0 ? "none" : String.join(", ", me.getRolesList()));
      table.row("rights", RoleCommand.text(me.getGrantsList()));
      new TreeMap<>(me.getLimitsMap())
          .forEach((role, limits) -> table.row("limits of " + role, RoleCommand.text(limits)));
    }
    console.out().print(table);
  }
}
