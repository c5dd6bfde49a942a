package io.silkkv.ops.lab;

import io.silkkv.client.KvClientBuilder;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.chaos.txn.Holder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A child process of {@code chaos --transactions}; not for people. */
@Command(name = "holder", description = "Part of chaos.", hidden = true)
final class HolderCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(split = ",", arity = "1")
  private List<String> endpoints = new ArrayList<>();

  HolderCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    KvClientBuilder cluster =
        Credentials.filesOf(console.environment()).clientBuilder().endpoints(endpoints);
    Thread holder =
        new Thread(() -> Holder.run(cluster, console.nanoClock(), console.out()), "holder");
    holder.setDaemon(true);
    holder.setUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace(console.err());
      Runtime.getRuntime().halt(ExitCode.FAULT);
    });
    holder.start();
    // The input ends when the parent does.
    console.in().transferTo(OutputStream.nullOutputStream());
    return ExitCode.OK;
  }
}
