package io.silkkv.testkit.internal.nodes;

import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** A node with the three {@code host:port} that it advertises. */
public record Member(String id, String address, String raftAddress, String httpAddress) {
  /** The section of a configuration that founds a new cluster of these members. */
  public static String bootstrapConfig(List<Member> members) {
    var yaml =
        new StringBuilder(
            "cluster:\n  id: " + UUID.randomUUID() + "\n  bootstrap: true\n  nodes:\n");
    for (Member member : members) {
      yaml.append(
          String.format(
              Locale.ROOT,
              "    - {id: %s, address: '%s', raft-address: '%s', http-address: '%s'}\n",
              member.id,
              member.address,
              member.raftAddress,
              member.httpAddress));
    }
    return yaml.toString();
  }
}
