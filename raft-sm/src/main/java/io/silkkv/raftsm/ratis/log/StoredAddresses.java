package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/** The Raft addresses in the configurations that a stopped node has stored. */
public final class StoredAddresses {
  private StoredAddresses() {}

  /**
   * Where other voters expect a peer; empty when it shares no group with another.
   *
   * @param logs the directory that holds the logs of all groups
   */
  public static Set<String> of(FileSystem files, Path logs, String peerId) throws IOException {
    Set<String> addresses = new TreeSet<>();
    if (!files.exists(logs)) {
      return addresses;
    }
    for (String group : files.list(logs)) {
      LogEntryProto entry =
          StoredMembers.read(files, logs.resolve(group).resolve(RaftMeta.CURRENT));
      if (entry == null || StoredMembers.voters(entry).size() < 2) {
        continue;
      }
      for (RaftPeerProto peer : entry.getConfigurationEntry().getPeersList()) {
        if (peer.getId().toStringUtf8().equals(peerId)) {
          addresses.add(peer.getAddress());
        }
      }
    }
    return addresses;
  }
}
