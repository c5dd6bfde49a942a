package io.silkkv.node.diagnosis;

import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import java.util.regex.Pattern;

/** Takes keys out, for users who may monitor but not read. */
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
}
