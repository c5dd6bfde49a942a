package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import com.google.common.collect.RangeSet;
import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import java.lang.instrument.Instrumentation;
import java.util.List;
import java.util.Map;
import net.bytebuddy.asm.Advice;

/** Puts a bug into range reads, views or versions, as {@link SabotageAgent} does elsewhere. */
public final class RangeAgent {
  private static final String TRANSACTION = "io.silkkv.raftsm.transaction.";
  private static final String PINS = "io.silkkv.node.serve.rpc.read.PinPath";

  static final Map<String, List<Change>> BUGS =
      Map.of(
          "range-locks-ignored",
          List.of(new Change(TRANSACTION + "Access$Keys", named("overlaps"), Never.class)),
          "pages-seem-older",
          List.of(
              new Change(
                  "io.silkkv.node.serve.rpc.read.PageRead", named("tellSequence"), Less.class)),
          "versions-off-by-one",
          List.of(new Change(TRANSACTION + "Intent", named("commitMarker"), Less.class)),
          "second-look-blind",
          List.of(new Change(PINS, named("changes"), NoKeys.class)),
          "pins-pass-locks",
          List.of(new Change(PINS, named("locksOn"), TransactionAgent.Nothing.class)),
          "first-get-unconfirmed",
          List.of(new Change("io.silkkv.client.TransactionReads", named("isSame"), Always.class)),
          "views-miss-expiry",
          List.of(
              new Change(
                  "io.silkkv.node.serve.pin.PinnedState",
                  named("lookAt").or(named("mayHaveExpired")),
                  Never.class)));

  private RangeAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    BUGS.get(bug).forEach(change -> change.install(instrumentation));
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

  /** The method returns true. */
  public static final class Always {
    private Always() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean found) {
      found = true;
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
