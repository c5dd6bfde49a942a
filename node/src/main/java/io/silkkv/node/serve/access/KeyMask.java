package io.silkkv.node.serve.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.LoggedKeys;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes keys out for users who may monitor but not read, and conceals them for bundles. */
public final class KeyMask {
  /**
   * Keys stand in quotes and may hold quotes: so all from the first quote to the last goes, with
   * the size of a long key.
   */
  private static final Pattern QUOTED =
      Pattern.compile("\"(.*\"( \\(\\d+ bytes\\))?|.*)", Pattern.DOTALL);

  private static final Set<String> HIDDEN =
      Set.of(
          "silkkv.v1.HotKey.key",
          "silkkv.v1.ClientLoad.prefix",
          "silkkv.v1.Recording.settings",
          "silkkv.v1.Recording.keys_shown");

  private KeyMask() {}

  /** What {@link #mask(String)} takes out of a text. */
  static String quoted(String text) {
    Matcher found = QUOTED.matcher(text);
    return found.find() ? found.group() : "";
  }

  public static String mask(String text) {
    return QUOTED.matcher(text).replaceFirst("\"…\"");
  }

  /**
   * Takes out what stands in quotes, all bytes, the fields that hold keys or settings, and those
   * that this release does not know. Counts stay, and so do maps, which hold no keys.
   */
  public static void mask(Message.Builder message) {
    message.setUnknownFields(UnknownFieldSet.getDefaultInstance());
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      JavaType type = field.getJavaType();
      if (type == JavaType.BYTE_STRING || HIDDEN.contains(field.getFullName())) {
        message.clearField(field);
      } else if (type == JavaType.STRING || (type == JavaType.MESSAGE && !field.isMapField())) {
        mask(message, field);
      }
    }
  }

  private static void mask(Message.Builder message, FieldDescriptor field) {
    if (field.isRepeated()) {
      for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
        message.setRepeatedField(field, i, maskedValue(message.getRepeatedField(field, i)));
      }
    } else if (message.hasField(field)) {
      message.setField(field, maskedValue(message.getField(field)));
    }
  }

  private static Object maskedValue(Object value) {
    return value instanceof Message message ? masked(message) : mask((String) value);
  }

  /** See {@link #mask(Message.Builder)}. */
  @SuppressWarnings("unchecked") // a builder makes its own type
  public static <M extends Message> M masked(M message) {
    Message.Builder masked = message.toBuilder();
    mask(masked);
    return (M) masked.build();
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
