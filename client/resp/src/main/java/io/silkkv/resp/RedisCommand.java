package io.silkkv.resp;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * An entry of {@link CommandTable}.
 *
 * @param name in lower case; that of a subcommand is like {@code client|id}
 * @param arity the number of words with the name, or the negative of the least number
 */
record RedisCommand(String name, int arity, Action action) {
  /** What a command does. */
  sealed interface Action {}

  /** A function of its keys, which may run several times. */
  record OnKeys(Job.Kind kind, Keys keys, BiFunction<Draft, Args, Reply> body) implements Action {}

  /** Runs a script. It is bound to the session once, on the event loop, which never fails. */
  record Prepared(BiFunction<Session, Args, OnKeys> bind) implements Action {}

  /** Needs no cluster. Within a transaction it may run several times, and on any thread. */
  record Local(BiFunction<Session, Args, Reply> body) implements Action {}

  /** Steers a transaction, and so is never queued in one. */
  record Control(BiFunction<Session, Args, CompletableFuture<Reply>> body) implements Action {}

  /** Concerns all keys or the whole connection: it runs alone there, and in no transaction. */
  record Alone(BiFunction<Session, Args, CompletableFuture<Reply>> body) implements Action {}

  /**
   * Which words are keys: every {@code step}th from word 1 on.
   *
   * @param last the last such word, or -1 for no end
   */
  record Keys(int last, int step) {
    static final Keys ONE = new Keys(1, 1);
    static final Keys TWO = new Keys(2, 1);
    static final Keys ALL = new Keys(-1, 1);
    static final Keys PAIRS = new Keys(-1, 2);

    /** Word 2 says how many keys follow it. If it is wrong, there are none. */
    static final Keys COUNTED = new Keys(0, 0);

    List<String> of(Args args) {
      if (equals(COUNTED)) {
        long count = Args.parse(args.get(2)).orElse(0);
        return count < 0 || count > args.size() - 3
            ? List.of()
            : args.words().subList(3, 3 + (int) count);
      } else if (step == 1) {
        return args.words().subList(1, last < 0 ? args.size() : last + 1);
      }
      return IntStream.iterate(1, i -> i < args.size(), i -> i + step).mapToObj(args::get).toList();
    }
  }

  static RedisCommand reads(String name, int arity, BiFunction<Draft, Args, Reply> body) {
    return onKeys(name, arity, Job.Kind.READ, Keys.ONE, body);
  }

  static RedisCommand writes(String name, int arity, BiFunction<Draft, Args, Reply> body) {
    return onKeys(name, arity, Job.Kind.WRITE, Keys.ONE, body);
  }

  static RedisCommand onKeys(
      String name, int arity, Job.Kind kind, Keys keys, BiFunction<Draft, Args, Reply> body) {
    return new RedisCommand(name, arity, new OnKeys(kind, keys, body));
  }

  static RedisCommand local(String name, int arity, BiFunction<Session, Args, Reply> body) {
    return new RedisCommand(name, arity, new Local(body));
  }

  static RedisCommand control(
      String name, int arity, BiFunction<Session, Args, CompletableFuture<Reply>> body) {
    return new RedisCommand(name, arity, new Control(body));
  }

  static RedisCommand alone(
      String name, int arity, BiFunction<Session, Args, CompletableFuture<Reply>> body) {
    return new RedisCommand(name, arity, new Alone(body));
  }

  boolean accepts(Args args) {
    return arity < 0 ? args.size() >= -arity : args.size() == arity;
  }
}
