package io.silkkv.node.serve.access;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.StreamCall;

/** Messages from protobuf's text format. */
final class Protos {
  private Protos() {}

  static ChangeRulesRequest change(String text) {
    return parse(text, ChangeRulesRequest.class);
  }

  static StreamCall call(String text) {
    return parse(text, StreamCall.class);
  }

  /** The initial rules after some changes by root. */
  static AccessRules rules(String... changes) {
    AccessRules rules = AccessPolicy.INITIAL;
    for (String change : changes) {
      rules = RuleChanges.apply(rules, change(change), "root");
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
