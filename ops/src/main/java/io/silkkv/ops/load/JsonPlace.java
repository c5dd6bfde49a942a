package io.silkkv.ops.load;

import java.io.EOFException;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a JSON reader stands; Gson tells it only in text that is meant for programmers. */
record JsonPlace(long line, long column) {
  private static final Pattern PLACE = Pattern.compile(" at line ([0-9]+) column ([0-9]+)");

  static JsonPlace in(String text) {
    Matcher place = PLACE.matcher(text);
    return place.find()
        ? new JsonPlace(Long.parseLong(place.group(1)), Long.parseLong(place.group(2)))
        : new JsonPlace(1, 1);
  }

  /** A syntax error, for the author of the file. */
  static String describe(IOException error) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof EOFException) {
      return "it ends too early";
    }
    if (message.startsWith("Nesting limit")) {
      return "it is nested too deeply";
    }
    return "bad syntax near column "
        + in(message).column()
        + " (check commas, double quotes and backslashes; JSON has no comments)";
  }
}
