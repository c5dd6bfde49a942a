package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.silkkv.engine.api.Slice;
import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Intent;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import net.bytebuddy.asm.Advice;

/** Puts a bug into transactions, as {@link SabotageAgent} does elsewhere. */
public final class TransactionAgent {
  private static final String LOCKS = "io.silkkv.raftsm.transaction.Locks";

  static final Map<String, List<Change>> BUGS =
      Map.of(
          "shared-locks-ignored",
          List.of(new Change(LOCKS + "$Lock", named("blocks"), OnlyExclusive.class)),
          "reads-pass-locks",
          List.of(new Change(LOCKS, named("heldAgainst"), Nothing.class)),
          "abort-by-timeout",
          List.of(
              new Change(
                  "io.silkkv.node.serve.transaction.IntentResolver",
                  named("finish"),
                  Impatient.class)),
          "votes-lost-in-a-split",
          List.of(
              new Change(
                  "io.silkkv.raftsm.transaction.Intents", named("clip"), NotInherited.class)),
          "bounds-ignore-pending",
          List.of(
              new Change(
                  "io.silkkv.raftsm.apply.Escrow",
                  named("dependsOnTheirEnd"),
                  RangeAgent.Never.class)),
          "reads-pass-commuting-locks",
          List.of(
              new Change(LOCKS + "$Lock", named("blocks"), OnlyWriters.class),
              new Change(
                  "io.silkkv.raftsm.transaction.Overtakes",
                  named("since"),
                  RangeAgent.Never.class)),
          "backup-without-votes",
          List.of(
              new Change(
                  "io.silkkv.raftsm.transaction.PinnedShard", named("intents"), Nothing.class)));

  private TransactionAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    BUGS.get(bug).forEach(change -> change.install(instrumentation));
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

  /** A commuting lock is in the way of no reader. */
  public static final class OnlyWriters {
    private OnlyWriters() {}

    @Advice.OnMethodExit
    static void exit(
        @Advice.FieldValue("change") Object change,
        @Advice.Argument(0) Access.Keys keys,
        @Advice.Return(readOnly = false) boolean blocks) {
      blocks = blocks && (change == null || keys.written());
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
    static void enter(@Advice.FieldValue("node") Object node, @Advice.Argument(0) Object left)
        throws ReflectiveOperationException {
      abort(node, left);
    }
  }

  /** The node keeps its decisions to itself. */
  public static void abort(Object node, Object leftover) throws ReflectiveOperationException {
    Object decisions = SabotageAgent.read(node, "decisions");
    Method abort =
        decisions.getClass().getDeclaredMethod("abort", TransactionAttempt.class, List.class);
    abort.setAccessible(true);
    for (Object each : (List<?>) SabotageAgent.read(leftover, "intents")) {
      if (each instanceof Intent intent && !intent.committed()) {
        abort.invoke(decisions, intent.attempt(), intent.spans());
      }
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
