package io.silkkv.example;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import java.time.Duration;
import java.util.UUID;

/**
 * Sessions that end when they are idle, and a count of each user's logins. Thread-safe.
 *
 * <pre>
 * user/NAME/logins           a counter
 * user/NAME/session/TOKEN    has a TTL
 * </pre>
 */
final class Sessions {
  private final KvClient client;
  private final Duration idleLimit;

  /** A new session, and which of its user's logins began it. */
  record Login(UUID token, long number) {}

  Sessions(KvClient client, Duration idleLimit) {
    this.client = client;
    this.idleLimit = idleLimit;
  }

  /** Both or neither, and exactly once, however often the client has to send it. */
  Login logIn(String user) {
    UUID token = UUID.randomUUID();
    KvBatch batch =
        KvBatch.create()
            .put(sessionKey(user, token), "", idleLimit)
            .increment("user/" + user + "/logins", 1);
    return new Login(token, client.write(batch).counters().get(0));
  }

  /** Whether the session is alive. If so, its idle time begins anew. */
  boolean use(String user, UUID token) {
    return client.touch(sessionKey(user, token), idleLimit);
  }

  void logOut(String user, UUID token) {
    client.delete(sessionKey(user, token));
  }

  private static String sessionKey(String user, UUID token) {
    return "user/" + user + "/session/" + token;
  }
}
