package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hashes without a provider look-up each time: every write of a user needs one. */
final class ThreadLocalSha256 {
  static final int BYTES = 32;

  private static final ThreadLocal<MessageDigest> DIGEST =
      ThreadLocal.withInitial(ThreadLocalSha256::create);

  private ThreadLocalSha256() {}

  static byte[] of(ByteString bytes) {
    return DIGEST.get().digest(bytes.toByteArray());
  }

  private static MessageDigest create() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
