package io.silkkv.ops.admin;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.EngineOptionStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes options of the engines of running nodes. */
@Command(
    name = "options",
    description = {
      "Shows the options of the engines of each node, or changes some of them: all or none of those"
          + " that are named, on one node after the other.",
      "A change lasts until the node ends; engine.options in its settings keeps it."
    },
    mixinStandardHelpOptions = true)
public final class OptionsCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 3;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--node", paramLabel = "ID", description = "Only this node (default: all).")
  private String nodeId = "";

  @Parameters(paramLabel = "NAME=VALUE", description = "Options to change; none to show all.")
  private List<String> changes = List.of();

  public OptionsCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Map<String, String> values = values(changes);
    try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      List<NodeInfo> nodes =
          admin.map().shards().nodes().stream()
              .filter(node -> nodeId.isEmpty() || node.nodeId().equals(nodeId))
              .toList();
      if (nodes.isEmpty()) {
        throw new OpsException(ExitCode.BAD_INPUT, "the cluster has no node '" + nodeId + "'");
      }
      for (NodeInfo node : nodes) {
        show(node, admin.changeEngineOptions(node, values), values);
      }
    }
    return ExitCode.OK;
  }

  private void show(NodeInfo node, List<EngineOptionStatus> options, Map<String, String> changed) {
    console.out().println("node " + node.nodeId());
    Table table = new Table("OPTION", "VALUE", "DEFAULT", "UNIT", "RANGE", "LIVE", "EFFECT");
    for (EngineOptionStatus option : options) {
      if (changed.isEmpty() || changed.containsKey(option.getName())) {
        table.row(
            option.getName(),
            option.getValue(),
            option.getDefaultValue(),
            option.getUnit(),
            option.getRange(),
            option.getLive() ? "yes" : "no",
            option.getEffect());
      }
    }
    console.out().print(table);
  }

  private static Map<String, String> values(List<String> changes) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String change : changes) {
      int at = change.indexOf('=');
      if (at <= 0) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "'" + change + "' is not of the form name=value");
      }
      values.put(change.substring(0, at), change.substring(at + 1));
    }
    return values;
  }
}
