package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.ratis.net.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Answers what a peer asks over one connection. The leader check and the pulse are answered on the
 * event loop, appends as their {@link Inbox} decides, and all else on a pool, because it may wait
 * for the disk.
 */
final class PeerSession implements Session {
  private final RaftTransport transport;
  private final GuardedServer server;

  /** Bounded by the groups of this node. Confined to the loop. */
  private final Map<RaftGroupId, Inbox> inboxes = new HashMap<>();

  PeerSession(RaftTransport transport, GuardedServer server) {
    this.transport = transport;
    this.server = server;
  }

  @Override
  public CompletableFuture<Payload> answer(Method method, ByteBuffer body) throws IOException {
    transport.meter().received(body.remaining());
    return switch (method) {
      case APPEND -> append(AppendEntriesRequestProto.parseFrom(body));
      case OFFER -> onPool(InstallSnapshotRequestProto.parseFrom(body), server::installSnapshot);
      case VOTE -> onPool(RequestVoteRequestProto.parseFrom(body), server::requestVote);
      case CAMPAIGN ->
          onPool(StartLeaderElectionRequestProto.parseFrom(body), server::startLeaderElection);
      case LEADER_CHECK ->
          now(LeaderCheckCodec.answer(transport.peerId(), body, transport::affirms));
      case BEAT -> now(PulseCodec.answer(transport.peerId(), body, transport.pulse()::answer));
      case TAKEOVER_CHECK -> check(body, transport.takeoverChecks()::take);
      case SUPPORT -> check(body, transport.takeoverChecks()::support);
      case CARRY -> now(new byte[0]);
      case GREET -> throw new Refusal("a connection has one greeting");
    };
  }

  private CompletableFuture<Payload> append(AppendEntriesRequestProto request) throws IOException {
    RaftGroupId group = server.admitted(request.getServerRequest(), true);
    return inboxes
        .computeIfAbsent(group, _ -> server.newInbox(group))
        .receive(request)
        .thenApply(Payload.Proto::new);
  }

  private static CompletableFuture<Payload> now(byte[] answer) {
    return CompletableFuture.completedFuture(new Payload.Bytes(answer));
  }

  private CompletableFuture<Payload> check(
      ByteBuffer body, CheckedFunction<TakeoverQuestion, byte[], IOException> side) {
    TakeoverQuestion question = TakeoverQuestion.of(body);
    return onPool(() -> new Payload.Bytes(side.apply(question)));
  }

  private <Q> CompletableFuture<Payload> onPool(
      Q request, CheckedFunction<Q, MessageLite, IOException> handler) {
    return onPool(() -> new Payload.Proto(handler.apply(request)));
  }

  private CompletableFuture<Payload> onPool(CheckedSupplier<Payload, IOException> work) {
    return CompletableFuture.supplyAsync(
        () -> JavaUtils.callAsUnchecked(work, CompletionException::new), transport.blocking());
  }

  @Override
  public void close() {
    inboxes.values().forEach(Inbox::close);
  }
}
