package io.silkkv.node;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.silkkv.node.transport.Dialer;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.PrefixGrant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Adds users to a cluster of {@link GuestNode}s. The test kit calls this class by reflection,
 * because the SDK has no call for it.
 */
public final class GuestUsers {
  /** Only the leader of the meta shard takes the change, and there may be an election. */
  private static final int ROUNDS = 60;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CALL_SECONDS = 30;

  private GuestUsers() {}

  /**
   * Gives each user a role of its own name. The files are those of an admin.
   *
   * @param users for each, {@code read}, {@code write} or {@code readwrite} by prefix
   * @throws IllegalStateException when no node takes the change
   */
  public static void add(
      List<String> addresses,
      Path ca,
      Path cert,
      Path key,
      Map<String, Map<String, String>> users) {
    ChangeRulesRequest change = ChangeRulesRequest.newBuilder().setMerge(rules(users)).build();
    ChannelCredentials admin = ClientTls.load(ca, cert, key).credentials();
    List<String> refusals = new ArrayList<>();
    for (int round = 0; round < ROUNDS && !Thread.currentThread().isInterrupted(); round++) {
      refusals.clear();
      for (String address : addresses) {
        ManagedChannel channel = Dialer.to(address, admin).build();
        try {
          var unused =
              AccessGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                  .changeRules(change);
          return;
        } catch (StatusRuntimeException e) {
          refusals.add(String.valueOf(e.getMessage()));
        } finally {
          channel.shutdownNow();
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    throw new IllegalStateException("no node adds the users " + users.keySet() + ": " + refusals);
  }

  private static AccessRules rules(Map<String, Map<String, String>> users) {
    AccessRules.Builder rules = AccessRules.newBuilder();
    users.forEach(
        (user, permissions) -> {
          AccessRole.Builder role = AccessRole.newBuilder();
          permissions.forEach(
              (prefix, permission) ->
                  role.addGrants(
                      PrefixGrant.newBuilder()
                          .setPrefix(ByteString.copyFromUtf8(prefix))
                          .setRead(permission.startsWith("read"))
                          .setWrite(permission.endsWith("write"))));
          rules.putRoles(user, role.build());
          rules.putUsers(user, AccessUser.newBuilder().addRoles(user).build());
        });
    return rules.build();
  }
}
