package io.silkkv.node.diagnosis;

import io.silkkv.node.config.Setting;
import io.silkkv.router.LoggedKeys;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes keys out for users who may monitor but not read, and conceals them for bundles. */
public final class KeyMask {
  /** Keys stand in quotes and may hold quotes: so all from the first quote to the last goes. */
  private static final Pattern QUOTED = Pattern.compile("\"(.*\"|.*)", Pattern.DOTALL);

  private KeyMask() {}

  public static String mask(String text) {
    return QUOTED.matcher(text).replaceFirst("\"…\"");
  }

  /** The counts stay. */
  public static void mask(Interval.Builder interval) {
    interval.getBusiestBuilderList().forEach(HotKey.Builder::clearKey);
    interval.getContendedBuilderList().forEach(HotKey.Builder::clearKey);
    interval.getClientsBuilderList().forEach(ClientLoad.Builder::clearPrefix);
  }

  public static Recording masked(Recording recording) {
    Recording.Builder masked = recording.toBuilder().setKeysShown(false).clearSettings();
    masked.getIntervalsBuilderList().forEach(KeyMask::mask);
    masked.getSlowCallsBuilderList().forEach(call -> call.setLine(mask(call.getLine())));
    return masked.build();
  }

  /** With its keys as {@link LoggedKeys} shows them. */
  public static Recording concealed(Recording recording) {
    Recording.Builder concealed = recording.toBuilder();
    for (Interval.Builder interval : concealed.getIntervalsBuilderList()) {
      Stream.concat(
              interval.getBusiestBuilderList().stream(),
              interval.getContendedBuilderList().stream())
          .forEach(hot -> hot.setKey(LoggedKeys.conceal(hot.getKey())));
      interval
          .getClientsBuilderList()
          .forEach(load -> load.setPrefix(LoggedKeys.conceal(load.getPrefix())));
    }
    concealed
        .getSlowCallsBuilderList()
        .forEach(call -> call.setLine(LoggedKeys.concealIn(call.getLine())));
    String splits = Setting.CLUSTER_SPLIT_AT.key();
    if (recording.containsSettings(splits)) {
      concealed.putSettings(splits, LoggedKeys.conceal(recording.getSettingsOrThrow(splits)));
    }
    return concealed.build();
  }
}
