package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.none;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;

/**
 * Makes a node's fsync fail while a file exists beside its configuration: that of the JDK's class
 * that the argument names, because the log and the engine sync through different ones.
 */
public final class FsyncAgent {
  /** The file, in the directory of the node's configuration. */
  public static final String TRIGGER = "fsync-fails";

  private static final String PROPERTY = "silkkv.test.fsync-trigger";

  private FsyncAgent() {}

  /** Called by the JVM. */
  public static void premain(String argument, Instrumentation instrumentation) {
    String command = System.getProperty("sun.java.command");
    String config = command.replaceAll("(?s).*--config (\\S+).*", "$1");
    System.setProperty(PROPERTY, Path.of(config).resolveSibling(TRIGGER).toString());
    new AgentBuilder.Default()
        .ignore(none())
        .disableClassFormatChanges()
        .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
        .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
        .type(named("sun.nio.ch." + argument))
        .transform((builder, description, loader, module, domain) ->
            builder.visit(
                Advice.to(Fails.class).on(named("force").and(takesArguments(boolean.class)))))
        .installOn(instrumentation);
  }

  /** Its code becomes part of the JDK's class, so it uses nothing but the JDK. */
  public static final class Fails {
    private Fails() {}

    @Advice.OnMethodEnter
    static void enter() throws IOException {
      String trigger = System.getProperty("silkkv.test.fsync-trigger");
      if (trigger != null && new File(trigger).exists()) {
        throw new IOException("fsync failed (this node was told so by a test)");
      }
    }
  }
}
