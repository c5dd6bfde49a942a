package io.silkkv.node.serve.access;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.StreamCall;
import java.time.Instant;

/** Messages from protobuf's text format. */
final class Protos {
  /** When each change is made. */
  static final Instant NOW = Instant.ofEpochSecond(100_000);

  private Protos() {}

  static ChangeRulesRequest change(String text) {
    return parse(text, ChangeRulesRequest.class);
  }

  static StreamCall call(String text) {
    return parse(text, StreamCall.class);
  }

  /** The initial rules after some changes by root. */
  static AccessRules rules(String... changes) {
    return after(AccessPolicy.INITIAL, changes);
  }

  static AccessRules after(AccessRules before, String... changes) {
    AccessRules rules = before;
    for (String change : changes) {
      rules = RuleChanges.apply(rules, change(change), "root", NOW);
    }
    return rules;
  }

  static <T extends Message> T parse(String text, Class<T> type) {
    try {
      return TextFormat.parse(text, type);
    } catch (TextFormat.ParseException e) {
      throw new AssertionError(text, e);
    }
  }
}
