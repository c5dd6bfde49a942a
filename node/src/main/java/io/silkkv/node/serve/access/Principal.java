package io.silkkv.node.serve.access;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.Peer;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.net.SocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated identity behind one gRPC call or HTTP request, and the checks of its
 * permissions. Each check uses the current policy, so a revocation reaches open streams. Refusals
 * are audited. Thread-safe.
 */
public final class Principal {
  static final Context.Key<Principal> CURRENT = Context.key("silkkv-caller");

  private static final int SESSION_BYTES = 16;
  private static final ErrorDetail NOT_READ_YET =
      KvErrors.retryLater(
          Reason.UNAVAILABLE,
          100,
          "this node has not read users and roles from the meta shard since its start");

  /** What the callers of a node share. */
  record Checks(
      Supplier<AccessPolicy> policy, AuditLog audit, InstantSource clock, LongSupplier nanoTime) {}

  /**
   * What the credentials mean under one policy.
   *
   * @param name empty when they name nobody
   * @param user null when they are not valid
   * @param expiresMillis 0 for never
   */
  private record Identity(
      AccessPolicy policy, String name, @Nullable User user, long expiresMillis) {}

  private final Checks checks;
  private final String call;
  private final Peer peer;
  private final @Nullable Token token;
  private final @Nullable SocketAddress remote;
  private final RelayHeaders relaying;

  /** A cache; a race costs one more look-up. */
  private volatile @Nullable Identity known;

  Principal(
      Checks checks,
      String call,
      Peer peer,
      @Nullable String authorization,
      @Nullable SocketAddress remote,
      RelayHeaders relaying) {
    this.checks = checks;
    this.call = call;
    this.peer = peer;
    this.token = authorization == null ? null : Token.ofHeader(authorization);
    this.remote = remote;
    this.relaying = relaying;
  }

  /** Of the gRPC call that this thread serves; null in a server without access control. */
  public static @Nullable Principal current() {
    return CURRENT.get();
  }

  /**
   * The user that the credentials name, whether or not the rules are enforced: sessions must
   * survive that change. Empty for a node and for an anonymous caller.
   */
  public String name() {
    return identity().name();
  }

  /** The other end of the connection, as {@code host:port}. */
  public String address() {
    String text = String.valueOf(remote);
    return text.substring(text.lastIndexOf('/') + 1);
  }

  /** The headers by which a node that relays this call tells the target's audit log whose it is. */
  public Metadata relayedBy(String nodeId) {
    return RelayHeaders.headers(nodeId, address(), name());
  }

  /** Whether it may see all keys. The question is not audited. */
  public boolean isAdmin() {
    Identity identity = identity();
    User user = validUser(identity);
    boolean allowed =
        isUnrestricted(identity) || (user != null && user.lacks(RequiredPermission.ADMIN) == null);
    return isNode() || (identity.policy().confirmed() && allowed);
  }

  /** What keeps other keys from it; null if it may read all. */
  public @Nullable Confinement confinement() {
    Identity identity = identity();
    if (isNode() || isUnrestricted(identity)) {
      return null;
    }
    User user = validUser(identity);
    return user == null ? Confinement.NO_KEYS : user.confinement();
  }

  /** The id that a user's session has in the log. No other user can choose one that leads to it. */
  public static ByteString sessionId(String user, ByteString clientId) {
    // A malformed id is left for the request's own checks.
    return clientId.size() == SESSION_BYTES
        ? ByteString.copyFrom(
            ThreadLocalSha256.of(clientId.concat(ByteString.copyFromUtf8(user))), 0, SESSION_BYTES)
        : clientId;
  }

  boolean isNode() {
    return token == null && peer instanceof Peer.Node;
  }

  /** False if it calls with a certificate that these rules take for that of a removed user. */
  boolean isCertifiedBy(AccessRules rules) {
    return token != null
        || !(peer instanceof Peer.Client client)
        || RemovedNames.admits(rules, client.name(), client.certificate());
  }

  /** Null when the credentials are not a user's. */
  @Nullable User user() {
    return validUser(identity());
  }

  /** Why it may not make its call; null when it may. */
  @Nullable ErrorDetail refusal(RequiredPermission permission) {
    if (permission == RequiredPermission.PUBLIC || isNode()) {
      return null;
    }
    Identity identity = identity();
    AccessPolicy policy = identity.policy();
    if (permission == RequiredPermission.NODE) {
      // While plaintext is accepted, a node may come without its certificate.
      return peer instanceof Peer.Plaintext
              && !policy.rules().getEnabled()
              && !policy.rules().getCredentialsRequired()
          ? null
          : deny("permission denied: only nodes may make this call");
    }
    User user = validUser(identity);
    boolean allowed = isUnrestricted(identity) || (user != null && user.lacks(permission) == null);
    if (!policy.confirmed() && (!allowed || permission == RequiredPermission.ADMIN)) {
      return NOT_READ_YET;
    }
    if (allowed) {
      return null;
    }
    return user == null ? unauthenticated(identity) : lacking(user, user.lacks(permission));
  }

  /** Why it may not make a call of {@code Kv}; null when it may. */
  public @Nullable ErrorDetail refusal(StreamCall request, RequestHeader header) {
    if (isNode()) {
      return null;
    }
    if (header.getHops() != 0
        || !header.getUser().isEmpty()
        || header.getShardId() == ShardMap.META_SHARD_ID
        || request.hasReadIndex()
        || request.hasPart()
        || request.hasPin()) {
      return refusal(RequiredPermission.NODE);
    }
    Identity identity = identity();
    if (!identity.policy().confirmed()) {
      return NOT_READ_YET;
    }
    if (isUnrestricted(identity)) {
      return null;
    }
    User user = validUser(identity);
    return user == null ? unauthenticated(identity) : lacking(user, user.lacks(request));
  }

  /** Without roles, the cluster may still ask for credentials that this node's TLS does not. */
  private boolean isUnrestricted(Identity identity) {
    AccessPolicy policy = identity.policy();
    return !policy.enforced()
        && (!policy.rules().getCredentialsRequired()
            || peer instanceof Peer.Client
            || peer instanceof Peer.Node
            || validUser(identity) != null);
  }

  /** Whether a role makes its calls background. */
  public boolean isBackground() {
    for (RoleRateLimiter limiter : limiters()) {
      if (limiter.limits().getBackground()) {
        return true;
      }
    }
    return false;
  }

  /** Counts a call against the limits of its roles, or tells why it must wait. */
  public @Nullable ErrorDetail admit(StreamCall request) {
    return spend(request, limiters());
  }

  /**
   * Like {@link #admit}, for the renewal of locks or ephemeral keys, which is counted separately.
   */
  public @Nullable ErrorDetail admitRenewal(StreamCall request) {
    return spend(request, limiters().stream().map(RoleRateLimiter::forRenewals).toList());
  }

  private @Nullable ErrorDetail spend(StreamCall request, List<RoleRateLimiter> limiters) {
    for (RoleRateLimiter limiter : limiters) {
      ErrorDetail refusal = limiter.refusal(NANOSECONDS.toMillis(checks.nanoTime().getAsLong()));
      if (refusal != null) {
        return refusal;
      }
    }
    for (RoleRateLimiter limiter : limiters) {
      limiter.spend(1, request.getSerializedSize());
    }
    return null;
  }

  /** Counts a reply against the same limits. */
  public void charge(StreamReply reply) {
    for (RoleRateLimiter limiter : limiters()) {
      limiter.spend(0, reply.getSerializedSize());
    }
  }

  private List<RoleRateLimiter> limiters() {
    Identity identity = identity();
    User user = identity.user();
    return user != null && identity.policy().enforced() ? user.limiters() : List.of();
  }

  /** Refuses with PERMISSION_DENIED. */
  public ErrorDetail deny(String why) {
    return refuse(Reason.PERMISSION_DENIED, why);
  }

  private @Nullable ErrorDetail lacking(User user, @Nullable String permission) {
    return permission == null
        ? null
        : deny("permission denied: user " + user.name() + " needs " + permission);
  }

  private ErrorDetail unauthenticated(Identity identity) {
    return refuse(Reason.UNAUTHENTICATED, problem(identity));
  }

  private String problem(Identity identity) {
    if (peer instanceof Peer.Plaintext) {
      return "access control is on, so this node needs tls.mode require and its clients need TLS";
    }
    if (token == null) {
      return peer instanceof Peer.Client
          ? "the certificate names user "
              + AuditLog.brief(identity.name())
              + ", who does not exist, or was removed since it was made; see 'silkkv user add'"
          : (identity.policy().enforced()
                  ? "access control is on"
                  : "the cluster needs credentials")
              + ": send a client certificate or a token";
    }
    if (token.id().isEmpty()) {
      return "the token is malformed; use the line that 'silkkv token create' prints";
    }
    return "token "
        + token.id()
        + (identity.user() == null
            ? " is unknown or revoked"
            : " expired at " + Instant.ofEpochMilli(identity.expiresMillis()));
  }

  private ErrorDetail refuse(Reason reason, String why) {
    ErrorDetail refusal = KvErrors.refused(reason, why);
    checks.audit().refused(origin(), refusal);
    return refusal;
  }

  AuditLog.Origin origin() {
    String via = "none";
    if (token != null) {
      via = "token " + token.id();
    } else if (peer instanceof Peer.Node node) {
      via = "node " + node.name();
    } else if (peer instanceof Peer.Client) {
      via = "certificate";
    }
    // In plaintext a node cannot be told from a client, and there are no users.
    boolean mayRelay = isNode() || peer instanceof Peer.Plaintext;
    return new AuditLog.Origin(
        isNode() ? relaying.user() : name(),
        via,
        address(),
        call,
        mayRelay ? relaying : relaying.ofClient());
  }

  private @Nullable User validUser(Identity identity) {
    long expires = identity.expiresMillis();
    return expires != 0 && checks.clock().millis() >= expires ? null : identity.user();
  }

  private Identity identity() {
    AccessPolicy policy = checks.policy().get();
    Identity identity = known;
    if (identity == null || identity.policy() != policy) {
      identity = identify(policy, identity == null ? "" : identity.name());
      known = identity;
    }
    return identity;
  }

  /** The name outlasts a revocation, which may come between a call's check and its binding. */
  private Identity identify(AccessPolicy policy, String nameSoFar) {
    if (token != null) {
      AccessToken stored = policy.rules().getTokensMap().get(token.id());
      if (stored != null && token.matches(stored) && !(peer instanceof Peer.Plaintext)) {
        return new Identity(
            policy, stored.getUser(), policy.user(stored.getUser()), stored.getExpiresUnixMillis());
      }
    } else if (peer instanceof Peer.Client client) {
      User user = isCertifiedBy(policy.rules()) ? policy.user(client.name()) : null;
      return new Identity(policy, client.name(), user, 0);
    }
    return new Identity(policy, nameSoFar, null, 0);
  }
}
