package io.silkkv.raftsm.runtime;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.List;
import java.util.stream.StreamSupport;

/** Event loops, and the sockets that go with them: epoll's where the platform has it. */
public record Loops(List<EventLoop> members) {
  /** For a server that has no clients. */
  public static final Loops NONE = new Loops(List.of());

  /** Those of a group that was made with {@link #polling}. */
  public static Loops of(EventLoopGroup group) {
    return new Loops(
        StreamSupport.stream(group.spliterator(), false).map(EventLoop.class::cast).toList());
  }

  public static IoHandlerFactory polling() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  public static Class<? extends ServerSocketChannel> serverChannelType() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  public static Class<? extends SocketChannel> channelType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }
}
