package io.silkkv.ops.access;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.Pem;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.ChangeRulesRequest.UserRoles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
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

  /** What tells a new user from a removed one of the same name. */
  static final class Reuse {
    @Option(
        names = "--certificate",
        paramLabel = "FILE",
        description =
            "For the name of a removed user: the new user's certificate. Only its key and later"
                + " certificates are admitted.")
    private @Nullable Path certificate;

    @Option(
        names = "--tokens-only",
        description = "For the name of a removed user: admit no certificate.")
    private boolean tokensOnly;

    void addTo(UserRoles.Builder user) {
      if (certificate == null) {
        user.setTokensOnly(tokensOnly);
        return;
      }
      Peer.Client holder = Peer.Client.of(Pem.certificates(certificate).getFirst());
      if (!holder.name().equals(user.getUser())) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            certificate
                + " names '"
                + holder.name()
                + "'; make one with 'silkkv certs client "
                + user.getUser()
                + "'");
      }
      user.setCertificate(holder.certificate());
    }
  }

  @Command(name = "add", description = "Adds a user.", mixinStandardHelpOptions = true)
  void add(
      @Mixin ChangeOptions cluster,
      @Option(names = "--role", paramLabel = "ROLE", split = ",", description = "Its roles.")
          @Nullable List<String> roles,
      @ArgGroup @Nullable Reuse reuse,
      @Parameters(paramLabel = "USER") String user) {
    UserRoles.Builder added = of(user, roles == null ? List.of() : roles);
    if (reuse != null) {
      reuse.addTo(added);
    }
    List<String> unreached =
        cluster.ask(
            console,
            access -> {
              if (access.rules().containsRemovedNames(user)) {
                access.checkKnowsRemovedNames("add a user with the name of a removed one");
              }
              return access.change(ChangeRulesRequest.newBuilder().setAddUser(added));
            });
    AccessCalls.report(console, unreached, "added user " + user);
  }

  @Command(
      name = "remove",
      description = "Removes a user and its tokens. Its certificates stay refused.",
      mixinStandardHelpOptions = true)
  void remove(@Mixin ChangeOptions cluster, @Parameters(paramLabel = "USER") String user) {
    var change = ChangeRulesRequest.newBuilder().setRemoveUser(user);
    cluster.change(console, change, "removed user " + user);
  }

  @Command(
      name = "forget",
      description =
          "Forgets that a user was removed, so that its certificates are valid for a user of that"
              + " name. Use it once they have expired.",
      mixinStandardHelpOptions = true)
  void forget(@Mixin ChangeOptions cluster, @Parameters(paramLabel = "USER") String user) {
    var change = ChangeRulesRequest.newBuilder().setForgetUser(user);
    cluster.change(console, change, "forgot that user " + user + " was removed");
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
  void list(
      @Mixin ConnectionOptions cluster,
      @Option(names = "--removed", description = "List the names of removed users instead.")
          boolean removed) {
    AccessRules rules = AccessCalls.ask(cluster, AccessClient::rules);
    console.out().print(removed ? removedNames(rules) : users(rules));
  }

  private static Table users(AccessRules rules) {
    Table table = new Table("USER", "ROLES");
    new TreeMap<>(rules.getUsersMap())
        .forEach((name, user) -> table.row(name, String.join(",", user.getRolesList())));
    return table;
  }

  private static Table removedNames(AccessRules rules) {
    Table table = new Table("USER", "REMOVED", "ADDED AGAIN");
    new TreeMap<>(rules.getRemovedNamesMap())
        .forEach((name, removal) -> {
          long seconds = removal.getRemovedUnixSeconds();
          String again = removal.hasAdmitted() ? "with a certificate" : "for tokens only";
          table.row(
              name,
              seconds == 0 ? "-" : Instant.ofEpochSecond(seconds).toString(),
              rules.containsUsers(name) ? again : "no");
        });
    return table;
  }

  private static UserRoles.Builder of(String user, List<String> roles) {
    return UserRoles.newBuilder().setUser(user).addAllRoles(roles);
  }
}
