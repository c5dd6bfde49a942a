package io.silkkv.node;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.silkkv.node.net.transport.Dialer;
import io.silkkv.router.KeyText;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.SplitShardRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Changes a cluster of {@link GuestNode}s as an admin. The test kit calls this class by reflection,
 * because the SDK has no calls for it.
 */
public final class GuestAdmin {
  /** Only the leader of the meta shard takes a change, and there may be an election. */
  private static final int ROUNDS = 600;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long CALL_SECONDS = 30;

  private GuestAdmin() {}

  /**
   * Gives each user a role of its own name.
   *
   * @param tls an admin's CA, certificate and key
   * @param users for each, {@code read}, {@code write} or {@code readwrite} by prefix
   * @throws IllegalStateException when no node takes the change
   */
  public static void addUsers(
      List<String> addresses, List<Path> tls, Map<String, Map<String, String>> users) {
    ChangeRulesRequest change = ChangeRulesRequest.newBuilder().setMerge(rules(users)).build();
    repeat(
        addresses,
        tls,
        "add the users " + users.keySet(),
        channel -> {
          var _ =
              AccessGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                  .changeRules(change);
          return true;
        });
  }

  /**
   * Returns once a shard begins at a key.
   *
   * @param tls see {@link #addUsers}; empty for plaintext
   * @throws IllegalStateException when no node takes the change
   */
  public static void split(List<String> addresses, List<Path> tls, byte[] key) {
    ByteString at = ByteString.copyFrom(key);
    repeat(
        addresses,
        tls,
        "split at " + KeyText.show(at),
        channel -> {
          var admin =
              AdminGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
          ShardMap map =
              ShardMap.fromProto(
                  admin.getShardMap(GetShardMapRequest.getDefaultInstance()).getMap());
          if (map.find(at).start().equals(at)) {
            return true;
          }
          var _ =
              admin.splitShard(
                  SplitShardRequest.newBuilder()
                      .setShardId(map.find(at).shardId())
                      .setAt(at)
                      .build());
          return false;
        });
  }

  /** Asks one node after the other, until a call to one says that the change is done. */
  private static void repeat(
      List<String> addresses, List<Path> tls, String change, Predicate<Channel> call) {
    ChannelCredentials admin =
        tls.isEmpty()
            ? InsecureChannelCredentials.create()
            : ClientTls.load(tls.get(0), tls.get(1), tls.get(2)).credentials();
    List<ManagedChannel> channels =
        addresses.stream().map(address -> Dialer.to(address, admin).build()).toList();
    List<String> refusals = new ArrayList<>();
    try {
      for (int round = 0; round < ROUNDS && !Thread.currentThread().isInterrupted(); round++) {
        refusals.clear();
        for (ManagedChannel channel : channels) {
          try {
            if (call.test(channel)) {
              return;
            }
          } catch (StatusRuntimeException e) {
            refusals.add(String.valueOf(e.getMessage()));
          }
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
    throw new IllegalStateException("the cluster does not " + change + ": " + refusals);
  }

  private static AccessRules rules(Map<String, Map<String, String>> users) {
    AccessRules.Builder rules = AccessRules.newBuilder();
    users.forEach((user, permissions) -> {
      AccessRole.Builder role = AccessRole.newBuilder();
      permissions.forEach((prefix, permission) ->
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
