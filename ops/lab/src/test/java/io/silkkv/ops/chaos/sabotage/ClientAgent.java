package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import io.silkkv.v1.ScanPage;
import java.lang.instrument.Instrumentation;
import java.util.List;
import java.util.Map;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/**
 * Puts a bug into the client or the scans that it reads, as {@link SabotageAgent} does elsewhere.
 */
public final class ClientAgent {
  private static final String ORDER = "io.silkkv.client.WriteOrder";

  static final Map<String, List<Change>> BUGS =
      Map.of(
          "writes-overtake",
          List.of(new Change(ORDER, named("holdingUp"), NoWait.class)),
          "range-deletes-overtaken",
          List.of(new Change(ORDER, named("rangeHoldingUp"), NoWait.class)),
          "scan-ends-early",
          List.of(
              new Change(
                  "io.silkkv.node.serve.rpc.read.ScanPath$PassingPage",
                  named("answer"),
                  FullPageEnds.class)));

  private ClientAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    BUGS.get(bug).forEach(change -> change.install(instrumentation));
  }

  /** A write waits for no earlier one. */
  public static final class NoWait {
    private NoWait() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object earlier) {
      earlier = null;
    }
  }

  /** A full page says that its shard has no more keys. */
  public static final class FullPageEnds {
    private FullPageEnds() {}

    // What is assigned becomes the method's argument.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 0, readOnly = false) ScanPage page) {
      page = page.toBuilder().clearMore().clearResumeKey().build();
    }
  }
}
