package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import com.google.common.collect.RangeSet;
import java.lang.instrument.Instrumentation;
import net.bytebuddy.asm.Advice;

/** Puts a bug into range reads, views or versions, as {@link SabotageAgent} does elsewhere. */
public final class RangeAgent {
  private static final String TRANSACTION = "io.silkkv.raftsm.transaction.";
  private static final String PINS = "io.silkkv.node.serve.rpc.read.PinPath";

  private RangeAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    switch (bug) {
      case "range-locks-ignored" ->
          change(instrumentation, TRANSACTION + "Access$Keys", "overlaps", Never.class);
      case "pages-seem-older" ->
          change(
              instrumentation,
              "io.silkkv.node.serve.rpc.read.PageRead",
              "tellSequence",
              Less.class);
      case "versions-off-by-one" ->
          change(instrumentation, TRANSACTION + "Intent", "commitMarker", Less.class);
      case "second-look-blind" -> change(instrumentation, PINS, "changes", NoKeys.class);
      case "pins-pass-locks" ->
          change(instrumentation, PINS, "locksOn", TransactionAgent.Nothing.class);
      case "views-miss-expiry" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.serve.pin.PinnedState",
              named("lookAt").or(named("mayHaveExpired")),
              Never.class);
      default -> throw new IllegalArgumentException(bug);
    }
  }

  private static void change(
      Instrumentation instrumentation, String type, String method, Class<?> advice) {
    SabotageAgent.change(instrumentation, type, named(method), advice);
  }

  /** The method returns false. */
  public static final class Never {
    private Never() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean found) {
      found = false;
    }
  }

  /** The method gets the sequence before the right one. */
  public static final class Less {
    private Less() {}

    // What is assigned becomes the method's argument.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 0, readOnly = false) long sequence) {
      sequence = sequence > 1 ? sequence - 1 : sequence;
    }
  }

  /** The method returns no keys. */
  public static final class NoKeys {
    private NoKeys() {}

    @Advice.OnMethodExit
    static void exit(@Advice.Return RangeSet<?> keys) {
      keys.clear();
    }
  }
}
