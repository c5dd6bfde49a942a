package io.silkkv.raftsm.ratis.transport;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * SilkKV's transport, as Ratis finds it. The library loads this class by the name that is set as
 * {@code raft.rpc.type}, so it must stay public with a public constructor.
 */
public final class SilkRpcType implements RpcType {
  @Override
  public String name() {
    return SilkRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(RaftTransport.in(parameters));
  }

  private record Factory(RaftTransport transport) implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return new SilkRpcType();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new PeerRpc(transport);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      return new Appender(transport, server, leader, follower);
    }
  }
}
