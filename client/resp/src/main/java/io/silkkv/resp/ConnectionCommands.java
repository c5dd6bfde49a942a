package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.alone;
import static io.silkkv.resp.RedisCommand.control;
import static io.silkkv.resp.RedisCommand.local;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Commands that concern the connection and its transaction. */
final class ConnectionCommands {
  static final List<RedisCommand> ALL =
      List.of(
          alone("hello", -1, ConnectionCommands::hello),
          alone("auth", -2, ConnectionCommands::auth),
          local("ping", -1, (session, args) -> ping(args)),
          local("echo", 2, (session, args) -> Reply.bulk(args.get(1))),
          local("select", 2, ConnectionCommands::select),
          local("client|id", 2, (session, args) -> Reply.of(session.id)),
          local("client|getname", 2, (session, args) -> Reply.bulk(session.name)),
          alone(
              "client|setname",
              3,
              (session, args) -> after(() -> session.name = name(args.get(2)), Reply.OK)),
          local("client|setinfo", 4, (session, args) -> setInfo(args)),
          control("quit", -1, (session, args) -> after(() -> session.over = true, Reply.OK)),
          control("reset", 1, (session, args) -> after(session::reset, Reply.status("RESET"))),
          control("multi", 1, (session, args) -> after(session::multi, Reply.OK)),
          control("exec", 1, (session, args) -> session.exec()),
          control(
              "discard",
              1,
              (session, args) -> {
                session.inTransaction("DISCARD");
                return after(session::discard, Reply.OK);
              }),
          control("watch", -2, (session, args) -> session.watch(args.from(1))),
          local(
              "unwatch",
              1,
              (session, args) -> {
                session.unwatch();
                return Reply.OK;
              }));

  private static final Pattern NAME = Pattern.compile("[!-~]{0,1024}");

  private ConnectionCommands() {}

  private static CompletableFuture<Reply> after(Runnable effect, Reply reply) {
    effect.run();
    return CompletableFuture.completedFuture(reply);
  }

  private static Reply ping(Args args) {
    if (args.size() > 2) {
      throw Refusal.arity("ping");
    }
    return args.size() == 1 ? Reply.status("PONG") : Reply.bulk(args.get(1));
  }

  /** Only the reply: the {@link Session} switches, because it must also notice refusals. */
  private static Reply select(Session session, Args args) {
    long number = args.integer(1);
    if (number != (int) number) {
      throw new Refusal(
          "ERR value is out of range, value must between "
              + Integer.MIN_VALUE
              + " and "
              + Integer.MAX_VALUE);
    } else if (number < 0 || number >= session.shared().settings().databases().all().size()) {
      throw new Refusal("ERR DB index is out of range");
    }
    return Reply.OK;
  }

  private static @Nullable String name(String text) {
    if (!NAME.matcher(text).matches()) {
      throw new Refusal("ERR Client names cannot contain spaces, newlines or special characters.");
    }
    return text.isEmpty() ? null : text;
  }

  /** Nothing shows a client's library, so it is not kept. */
  private static Reply setInfo(Args args) {
    if (!Set.of("lib-name", "lib-ver").contains(args.option(2))) {
      throw new Refusal("ERR Unrecognized option '" + args.shown(2) + "'");
    }
    return Reply.OK;
  }

  private static CompletableFuture<Reply> auth(Session session, Args args) {
    if (args.size() > 3) {
      throw Refusal.syntax();
    }
    String user = args.size() == 3 ? args.get(1) : null;
    return logIn(session, user, args.get(args.size() - 1)).thenApply(done -> Reply.OK);
  }

  /** The token alone says who the user is. */
  private static CompletableFuture<Void> logIn(
      Session session, @Nullable String user, String token) {
    if (session.shared().settings().login() != Login.OFF) {
      return session.logIn(token);
    } else if (user == null) {
      throw new Refusal(
          "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?");
    } else if (!user.equals("default")) {
      throw Logins.wrongToken();
    }
    return CompletableFuture.completedFuture(null);
  }

  private static CompletableFuture<Reply> hello(Session session, Args args) {
    long protocol =
        args.size() == 1
            ? (session.resp3 ? 3 : 2)
            : Args.integer(args.get(1), "ERR Protocol version is not an integer or out of range");
    if (protocol != 2 && protocol != 3) {
      throw new Refusal("NOPROTO unsupported protocol version");
    }
    int auth = 0;
    String name = session.name;
    int i = 2;
    while (i < args.size()) {
      if (args.option(i).equals("auth") && i + 2 < args.size()) {
        auth = i;
        i += 3;
      } else if (args.option(i).equals("setname") && i + 1 < args.size()) {
        name = name(args.get(i + 1));
        i += 2;
      } else {
        throw new Refusal("ERR Syntax error in HELLO option '" + args.shown(i) + "'");
      }
    }
    String newName = name;
    CompletableFuture<Void> login =
        auth == 0
            ? CompletableFuture.completedFuture(null)
            : logIn(session, args.get(auth + 1), args.get(auth + 2));
    return login.thenApply(done -> greet(session, protocol, newName));
  }

  private static Reply greet(Session session, long protocol, @Nullable String name) {
    if (!session.isAdmitted()) {
      throw new Refusal(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time");
    }
    session.resp3 = protocol == 3;
    session.name = name;
    return Reply.map(
        List.of(
            Reply.bulk("server"),
            Reply.bulk("redis"),
            Reply.bulk("version"),
            Reply.bulk(ServerCommands.REDIS_VERSION),
            Reply.bulk("proto"),
            Reply.of(protocol),
            Reply.bulk("id"),
            Reply.of(session.id),
            Reply.bulk("mode"),
            Reply.bulk("standalone"),
            Reply.bulk("role"),
            Reply.bulk("master"),
            Reply.bulk("modules"),
            Reply.array()));
  }
}
