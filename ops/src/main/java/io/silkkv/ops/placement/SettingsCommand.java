package io.silkkv.ops.placement;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.Table;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ChangeSettingsRequest;
import io.silkkv.v1.ChangeSettingsResponse;
import io.silkkv.v1.PlacementGrpc;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code silkkv settings}: shows and changes the settings that the cluster stores. */
@Command(
    name = "settings",
    description = {
      "Shows the settings that the cluster stores, or changes some of them.",
      "It asks before a change that protects the data less. A value that it has set stands, whatever"
          + " the nodes' configurations say."
    },
    mixinStandardHelpOptions = true)
public final class SettingsCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 5;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "KEY=VALUE", description = "Settings to change; none to show all.")
  private Map<String, String> values = new LinkedHashMap<>();

  public SettingsCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      ChangeSettingsResponse answer = change(admin, false);
      if (answer.getLossesCount() > 0) {
        answer.getLossesList().forEach(console::report);
        confirmation.ask(console, "Protect the data less?");
        answer = change(admin, true);
      }
      Map<String, String> shown = new TreeMap<>(answer.getSettingsMap());
      shown.keySet().removeIf(key -> !values.isEmpty() && !values.containsKey(key));
      Table table = new Table("SETTING", "VALUE");
      shown.forEach(table::row);
      console.out().print(table);
    }
    return ExitCode.OK;
  }

  private ChangeSettingsResponse change(AdminClient admin, boolean acceptLosses) {
    ChangeSettingsRequest request =
        ChangeSettingsRequest.newBuilder()
            .putAllValues(values)
            .setAcceptLosses(acceptLosses)
            .build();
    return admin.atLeader(
        ShardMap.META_SHARD_ID,
        leader -> PlacementGrpc.newBlockingStub(leader).changeSettings(request));
  }
}
