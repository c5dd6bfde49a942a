package io.silkkv.ops.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.Refusals;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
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
import java.util.Locale;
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
        Refusals.check(e);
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

  /**
   * Merges an export into the cluster's rules, and enables them if they were enabled. Idempotent.
   *
   * @return what to tell the operator; empty for nothing
   */
  public String restore(ByteString export) {
    if (export.isEmpty()) {
      return "";
    }
    AccessRules rules = parse(export);
    change(ChangeRulesRequest.newBuilder().setMerge(rules));
    String restored =
        String.format(
            Locale.ROOT,
            "restored users (%d), roles (%d) and tokens (%d)",
            rules.getUsersCount(),
            rules.getRolesCount(),
            rules.getTokensCount());
    return rules.getEnabled() && !rules().getEnabled() ? restored + enable() : restored;
  }

  /** What to tell an operator who restores keys without their export; empty for nothing. */
  public String compare(ByteString export) {
    if (export.isEmpty()) {
      return "";
    }
    return parse(export).getEnabled() && !rules().getEnabled()
        ? "WARNING: access control was on in the backup but is off here, so everyone can read"
            + " these keys; add users, then run 'silkkv auth enable'"
        : "the backup's users and roles are not restored: those of this cluster stay";
  }

  private static AccessRules parse(ByteString export) {
    try {
      return AccessRules.parseFrom(export);
    } catch (InvalidProtocolBufferException e) {
      throw new OpsException(ExitCode.DAMAGED, "the backup's users and roles are damaged", e);
    }
  }

  private String enable() {
    try {
      change(ChangeRulesRequest.newBuilder().setSetEnabled(true));
      return "; access control is on";
    } catch (OpsException e) {
      if (e.exitCode() != ExitCode.BAD_INPUT) {
        throw e;
      }
      return "; WARNING: access control was on in the backup but is off here: "
          + e.getMessage()
          + "; then run 'silkkv auth enable'";
    }
  }

  private <R> R call(Function<AccessGrpc.AccessBlockingStub, R> call) {
    return admin.atLeader(
        ShardMap.META_SHARD_ID, channel -> call.apply(AccessGrpc.newBlockingStub(channel)));
  }
}
