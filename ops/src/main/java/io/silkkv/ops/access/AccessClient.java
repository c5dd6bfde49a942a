package io.silkkv.ops.access;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.CreateTokenRequest;
import io.silkkv.v1.CreateTokenResponse;
import io.silkkv.v1.GetRulesRequest;
import io.silkkv.v1.WhoAmIRequest;
import io.silkkv.v1.WhoAmIResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Reads and changes users and roles. Calls fail with an {@link OpsException}. Thread-safe. */
public record AccessClient(AdminClient admin) {
  /** Asks a node that answers; needs no role and no quorum. */
  public WhoAmIResponse whoAmI(List<String> endpoints) {
    for (String endpoint : endpoints) {
      try {
        return AccessGrpc.newBlockingStub(admin.channel(endpoint))
            .withDeadlineAfter(admin.deadline().toMillis(), TimeUnit.MILLISECONDS)
            .whoAmI(WhoAmIRequest.getDefaultInstance());
      } catch (StatusRuntimeException e) {
        AuthFailures.check(e);
      }
    }
    return call(access -> access.whoAmI(WhoAmIRequest.getDefaultInstance()));
  }

  public AccessRules rules() {
    return call(access -> access.getRules(GetRulesRequest.getDefaultInstance()));
  }

  /** Returns the nodes that did not confirm the change. */
  public List<String> change(ChangeRulesRequest.Builder change) {
    return call(access -> access.changeRules(change.build())).getUnreachedNodeIdsList();
  }

  /**
   * Refuses while a node of the previous release may lead, which would ignore removed names.
   *
   * @param act what has to wait
   */
  public void checkKnowsRemovedNames(String act) {
    if (!FeatureLevel.isCurrent(admin.map().shards())) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "nodes of the previous release admit the certificates of removed users; finish the"
              + " upgrade before you "
              + act);
    }
  }

  /**
   * Makes a token.
   *
   * @param ttlSeconds 0 for no expiry
   */
  public CreateTokenResponse createToken(String user, int ttlSeconds) {
    CreateTokenRequest request =
        CreateTokenRequest.newBuilder().setUser(user).setTtlSeconds(ttlSeconds).build();
    return call(access -> access.createToken(request));
  }

  /** Users, roles and the hashes of tokens, for a backup; empty when the cluster never had any. */
  public ByteString export() {
    AccessRules rules = rules();
    return rules.getVersion() == 0 && !rules.getEnabled() ? ByteString.EMPTY : rules.toByteString();
  }

  private <R> R call(Function<AccessGrpc.AccessBlockingStub, R> call) {
    return admin.atLeader(
        ShardMap.META_SHARD_ID, channel -> call.apply(AccessGrpc.newBlockingStub(channel)));
  }
}
