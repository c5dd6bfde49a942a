package io.silkkv.ops.recover;

import io.silkkv.node.boot.Readdress;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Table;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.NodeInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lets nodes move to other addresses with their data. */
@Command(
    name = "readdress",
    description = {
      "Tells a stopped node that it, or others, moved to new addresses with their data.",
      "Put the new addresses into cluster.nodes first. See docs/operate/runbooks.md#move-a-node."
    },
    mixinStandardHelpOptions = true)
public final class ReaddressCommand implements Callable<Integer> {
  /** The settings are sized for the node's process, not for this one. */
  private static final Capacity AMPLE = new Capacity(1L << 40, 1L << 42, 64, 1 << 24);

  private final Console console;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The configuration that the node will start with.")
  private Path config = Path.of("");

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Overrides a key of the file; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Mixin private Confirmation confirmation = new Confirmation();

  public ReaddressCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    return OfflineWork.exitCode(() -> {
      NodeConfig loaded = NodeConfigLoader.load(config, console.environment(), settings, AMPLE);
      Readdress.run(loaded, moves -> confirm(loaded.self(), moves));
      console.out().println("Done. Start the node as usual.");
    });
  }

  private void confirm(NodeConfig.Member self, AddressChanges moves) {
    Table table = new Table("NODE", "", "ADDRESS", "RAFT", "HTTP");
    for (AddressChanges.Move move : moves.all()) {
      NodeInfo from = move.from();
      NodeInfo to = move.to();
      table.row(from.nodeId(), "from", from.address(), from.raftAddress(), from.httpAddress());
      table.row("", "to", to.address(), to.raftAddress(), to.httpAddress());
    }
    console
        .out()
        .print(
            moves.all().isEmpty()
                ? "No stored address differs from cluster.nodes.\n"
                : table.toString());
    console
        .out()
        .println(
            "This must be the latest data of "
                + self.id()
                + ", and no other copy of it may start again.");
    confirmation.ask(console, "Run " + self.id() + " at " + self.address() + " from now on?");
  }
}
