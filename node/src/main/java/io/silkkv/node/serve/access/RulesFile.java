package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.v1.AccessRules;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of the rules. With it, a node that starts without a quorum can be monitored, and
 * one that starts without TLS is refused.
 *
 * <pre>
 * ACCESS = sha256:byte{32} silkkv.v1.AccessRules
 * </pre>
 */
record RulesFile(DataDirectory directory) {
  private static final String NAME = "ACCESS";

  /** Null before the first write. */
  @Nullable AccessRules read() throws IOException {
    byte[] stored = directory.readFile(NAME);
    if (stored == null) {
      return null;
    }
    ByteString rules =
        ByteString.copyFrom(stored).substring(Math.min(ThreadLocalSha256.BYTES, stored.length));
    if (!Arrays.equals(stored, withChecksum(rules))) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          directory.root().resolve(NAME)
              + " is damaged; it is only a copy: remove it, and a node with TLS reads users and roles from the meta shard");
    }
    return AccessRules.parseFrom(rules);
  }

  void write(AccessRules rules) throws IOException {
    directory.writeFile(NAME, withChecksum(rules.toByteString()));
  }

  private static byte[] withChecksum(ByteString rules) {
    return ByteString.copyFrom(ThreadLocalSha256.of(rules)).concat(rules).toByteArray();
  }
}
