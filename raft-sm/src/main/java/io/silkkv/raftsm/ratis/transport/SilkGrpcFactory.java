package io.silkkv.raftsm.ratis.transport;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Creates log appenders that report to the node's {@link RaftTransport}, and services that record
 * this node's vote for itself.
 */
final class SilkGrpcFactory extends GrpcFactory {
  private final RaftTransport transport;
  private final GrpcServices.Customizer customizer;

  SilkGrpcFactory(Parameters parameters) {
    super(parameters);
    this.transport = RaftTransport.in(parameters);
    this.customizer = GrpcConfigKeys.Server.servicesCustomizer(parameters);
  }

  @Override
  public GrpcServices newRaftServerRpc(RaftServer server) {
    // Ratis' own TLS parameter switches both directions at once. The customizer sets the inbound.
    GrpcServicesImpl grpc =
        GrpcServicesImpl.newBuilder()
            .setServer(server)
            .setCustomizer(customizer)
            .setServerSslContextForClient(RaftTls.outbound(transport.tls()))
            .build();
    return new CandidateServices(grpc, transport);
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division server, LeaderState state, FollowerInfo follower) {
    return new RenewedAppender(transport, server, state, follower);
  }
}
