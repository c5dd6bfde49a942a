package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.transaction.Intent;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** Puts a bug into transactions, as {@link SabotageAgent} does elsewhere. */
public final class TransactionAgent {
  private static final String LOCKS = "io.silkkv.raftsm.transaction.Locks";

  private TransactionAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    switch (bug) {
      case "shared-locks-ignored" ->
          SabotageAgent.change(
              instrumentation, LOCKS + "$Lock", named("blocks"), OnlyExclusive.class);
      case "reads-pass-locks" ->
          SabotageAgent.change(instrumentation, LOCKS, named("heldAgainst"), Nothing.class);
      case "abort-by-timeout" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.serve.transaction.IntentResolver",
              named("finish"),
              Impatient.class);
      case "votes-lost-in-a-split" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.raftsm.transaction.Intents",
              named("clip"),
              NotInherited.class);
      case "backup-without-votes" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.raftsm.transaction.PinnedShard",
              named("intents"),
              Nothing.class);
      default -> throw new IllegalArgumentException(bug);
    }
  }

  /** A key that a transaction has only read may be written. */
  public static final class OnlyExclusive {
    private OnlyExclusive() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(
        @Advice.FieldValue("exclusive") boolean exclusive,
        @Advice.Return(readOnly = false) boolean blocks) {
      blocks = exclusive;
    }
  }

  /** The method returns an empty list. */
  public static final class Nothing {
    private Nothing() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) List<?> found) {
      found = Collections.emptyList();
    }
  }

  /** A leader aborts what lingers, without asking for the votes. */
  public static final class Impatient {
    private Impatient() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.FieldValue("node") Object node, @Advice.Argument(0) Intent intent)
        throws ReflectiveOperationException {
      abort(node, intent);
    }
  }

  /** The node keeps its decisions to itself. */
  public static void abort(Object node, Intent intent) throws ReflectiveOperationException {
    if (!intent.committed()) {
      Object decisions = SabotageAgent.read(node, "decisions");
      Method abort =
          decisions.getClass().getDeclaredMethod("abort", TransactionAttempt.class, List.class);
      abort.setAccessible(true);
      abort.invoke(decisions, intent.attempt(), intent.spans());
    }
  }

  /** The new shard of a split keeps no intent. */
  public static final class NotInherited {
    private NotInherited() {}

    // What is assigned becomes the method's argument.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 0, readOnly = false) Slice start) {
      start = start.isEmpty() ? start : Slice.utf8("~");
    }
  }
}
