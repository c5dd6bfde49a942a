package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.raftsm.log.LogDamagedException;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.ratis.log.VoteStore;
import io.silkkv.raftsm.ratis.transport.RaftTransport;
import io.silkkv.raftsm.ratis.transport.RatisMember;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transport.ReplicationMeter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft library's server of a node and the groups in it. Knows nothing of what the groups
 * replicate. Thread-safe.
 */
public final class RaftHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);
  private static final Duration TICK = Duration.ofMillis(100);

  /** A replica that was removed may hear of it from the Raft library first. */
  private static final int UNEXPECTED_POLLS = 30;

  private static final long ADD_TIMEOUT_SECONDS = 300;

  private final RaftServer server;
  private final LogHeap logHeap;
  private final RaftTransport transport;
  private final ReplicaListener listener;
  private final ScheduledExecutorService watcher;
  private final AtomicLong callId = new AtomicLong();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Run by the watcher at each poll. */
  private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();

  /** Groups that are being taken out on purpose. */
  private final Set<RaftGroupId> leaving = ConcurrentHashMap.newKeySet();

  /** How often a group was found closed. */
  private final Map<RaftGroupId, Integer> polls = new ConcurrentHashMap<>();

  /** Groups whose end was reported. */
  private final Set<RaftGroupId> reported = ConcurrentHashMap.newKeySet();

  /** Those until it follows a rest; set while the node starts. */
  private volatile @Nullable Future<?> ticks;

  private RaftHost(
      RaftServer server, LogHeap logHeap, RaftTransport transport, ReplicaListener listener) {
    this.server = server;
    this.logHeap = logHeap;
    this.transport = transport;
    this.listener = listener;
    this.watcher = Threads.timer(server.getId() + "-raft-watcher", 1);
  }

  /** The transport that {@link #start} takes; once per server. */
  public static RaftTransport transport(
      ReplicaServerOptions options,
      FileSystem files,
      Loops serving,
      ReplicaListener listener,
      ReplicationMeter meter,
      LongSupplier nanoTime) {
    return new RaftTransport(
        options,
        new VoteStore(files, options.raftDirectory(), options::shardDirectory, listener::fatal),
        serving,
        meter,
        listener,
        nanoTime);
  }

  /**
   * Starts the server with all groups that are on the disk.
   *
   * @throws BindException when the Raft port is taken
   * @throws LogDamagedException when entries are lost that no other replica can have, or a vote
   * @throws IOException when a group cannot be recovered; the message names it
   */
  public static RaftHost start(
      ReplicaServerOptions options,
      RaftTransport transport,
      StateMachine.Registry machines,
      ReplicaListener listener)
      throws IOException {
    RatisMember.checkAll();
    checkPort(options.raftHost(), options.raftPort());
    keepLibraryFromExiting();
    PrivateDirectories.create(options.raftDirectory());
    PrivateDirectories.create(options.removedDirectory());
    transport.votes().prepareAll();
    RaftProperties properties =
        new RatisProperties(options.raft()).of(options.raftDirectory(), options.removedDirectory());
    LogHeap logHeap =
        new LogHeap(
            properties,
            options.raft().segmentBytes(),
            Runtime.getRuntime().maxMemory(),
            options.expectedShards(),
            options.peerId());
    logHeap.shareAmong(groupsOnDisk(options));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(options.peerId()))
            .setProperties(properties)
            .setParameters(transport.parameters())
            .setStateMachineRegistry(machines)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    transport.attach(server);
    try {
      server.start();
    } catch (ExitUtils.ExitException e) {
      server.close();
      throw new IOException("cannot start the Raft server: " + e.getMessage(), e);
    } catch (IOException | RuntimeException e) {
      server.close();
      throwIfLogDamaged(e);
      throw e;
    }
    server.getGroupIds().forEach(transport::admit);
    RaftHost host = new RaftHost(server, logHeap, transport, listener);
    host.startPolling();
    return host;
  }

  private static int groupsOnDisk(ReplicaServerOptions options) throws IOException {
    try (Stream<Path> groups = Files.list(options.raftDirectory())) {
      return (int) groups.count();
    }
  }

  /** The library wraps what a state machine throws at its start, several times. */
  private static void throwIfLogDamaged(Throwable failure) throws LogDamagedException {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LogDamagedException damaged) {
        throw damaged;
      }
    }
  }

  /**
   * The library ends the process when it cannot bind; ending the process is the node's decision.
   */
  private static void keepLibraryFromExiting() {
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    // The line above also replaced the handler of the whole process.
    Thread.setDefaultUncaughtExceptionHandler(before);
  }

  private static void checkPort(String host, int port) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    } catch (BindException e) {
      BindException named =
          new BindException(
              "cannot bind the Raft address "
                  + host
                  + ":"
                  + port
                  + ": "
                  + e.getMessage()
                  + "; stop the process that uses it or configure another raft-address");
      named.initCause(e);
      throw named;
    }
  }

  /** From now on it ticks rarely while the node rests. */
  public void follow(Rest rest) {
    Objects.requireNonNull(ticks).cancel(false);
    rest.repeat(
        watcher,
        new PeriodicTask("the ticks of " + server.getId(), this::poll),
        () -> rest.isResting() ? Rest.TICK : TICK);
  }

  /** Lets the watcher run a short task every 100 ms, unless the node rests. */
  public void everyTick(String name, Runnable task) {
    tasks.add(new PeriodicTask(name + " of " + server.getId(), task));
  }

  public RaftServer server() {
    return server;
  }

  public RaftTransport transport() {
    return transport;
  }

  /**
   * A group; added when it is not here yet.
   *
   * @throws IOException when it cannot be started
   */
  public synchronized RaftServer.Division open(GroupSpec spec) throws IOException {
    RaftGroupId id = RaftGroupId.valueOf(spec.groupId());
    if (isHere(id)) {
      RaftServer.Division division = server.getDivision(id);
      if (!division.getRaftConf().getCurrentPeers().isEmpty() || spec.peers().isEmpty()) {
        return division;
      }
      // The last process ended before the group's first configuration reached the disk. Its vote
      // may have: so the directory stays, and only the members are given to it again.
      LOG.warn("group {} has no members on disk: it starts again with {}", id, spec.peers());
      leaving.add(id);
      request(GroupManagementRequest.newRemove(client(), server.getId(), call(), id, false, false));
    }
    transport.votes().prepare(spec.groupId());
    logHeap.shareAmong(groupCount() + 1);
    RaftGroup group = RaftGroup.valueOf(id, peers(spec.peers()));
    // "Not formatted" means: take what is on the disk, if there is anything.
    request(GroupManagementRequest.newAdd(client(), server.getId(), call(), group, false));
    // When one of the requests above failed, the caller was told and the group stays "leaving".
    leaving.remove(id);
    transport.admit(id);
    return server.getDivision(id);
  }

  /**
   * Takes a group and its log off this node.
   *
   * @throws IOException when it cannot be removed
   */
  public synchronized void remove(RaftGroupId id) throws IOException {
    leaving.add(id);
    if (isHere(id)) {
      request(GroupManagementRequest.newRemove(client(), server.getId(), call(), id, true, false));
    }
    transport.forget(id);
    polls.remove(id);
    reported.remove(id);
    leaving.remove(id);
  }

  private int groupCount() {
    int count = 0;
    for (RaftGroupId _ : server.getGroupIds()) {
      count++;
    }
    return count;
  }

  private boolean isHere(RaftGroupId id) {
    for (RaftGroupId other : server.getGroupIds()) {
      if (other.equals(id)) {
        return true;
      }
    }
    return false;
  }

  private static List<RaftPeer> peers(Collection<PeerSpec> specs) {
    return specs.stream()
        .map(p -> RaftPeer.newBuilder().setId(p.peerId()).setAddress(p.raftAddress()).build())
        .toList();
  }

  private static ClientId client() {
    return ClientId.randomId();
  }

  private long call() {
    return callId.incrementAndGet();
  }

  private void request(GroupManagementRequest request) throws IOException {
    CompletableFuture<RaftClientReply> reply = server.groupManagementAsync(request);
    try {
      RaftClientReply answer = reply.get(ADD_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (!answer.isSuccess()) {
        throw new IOException("the Raft server refused " + request, answer.getException());
      }
    } catch (ExecutionException e) {
      throwIfLogDamaged(e);
      throw new IOException("the Raft server failed at " + request, e.getCause());
    } catch (TimeoutException e) {
      throw new IOException(
          "the Raft server did not finish in " + ADD_TIMEOUT_SECONDS + " s: " + request, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted during " + request, e);
    }
  }

  private void startPolling() {
    transport.watchLeaders();
    // First, because the rest is less important.
    everyTick("looking at the Raft groups", this::pollGroups);
    everyTick("the clock of the read gates", transport::tick);

    ticks =
        watcher.scheduleWithFixedDelay(
            this::poll, TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** A closed group answers nobody and says nothing, so it must be polled. */
  private void poll() {
    try {
      if (!closing.get()) {
        tasks.forEach(PeriodicTask::run);
      }
    } catch (Error e) {
      listener.fatal("a periodic task of " + server.getId() + " failed", e);
    }
  }

  private void pollGroups() {
    LifeCycle.State state = server.getLifeCycleState();
    if (ended(state) && !closing.get()) {
      listener.fatal(
          "the Raft server of " + server.getId() + " is " + state,
          new IllegalStateException("the Raft library closed itself, see its log messages"));
      return;
    }
    for (RaftGroupId id : server.getGroupIds()) {
      poll(id);
    }
  }

  private void poll(RaftGroupId id) {
    // Before the state is read, because a group that is re-created may run again after it; and
    // after, because it may have begun to leave in between.
    boolean onPurpose = leaving.contains(id);
    LifeCycle.State state;
    try {
      state = server.getDivision(id).getInfo().getLifeCycleState();
    } catch (IOException e) {
      // Removed since its id was listed.
      LOG.debug("group {} is gone", id, e);
      return;
    }
    onPurpose |= leaving.contains(id);
    if (!ended(state) || closing.get() || onPurpose) {
      return;
    }
    long number = id.getUuid().getLeastSignificantBits();
    if (listener.mayEnd(number) || polls.merge(id, 1, Integer::sum) < UNEXPECTED_POLLS) {
      return;
    }
    if (reported.add(id)) {
      listener.fatal(
          "Raft group " + number + " is " + state,
          new IllegalStateException("the Raft library closed the group, see its log messages"));
    }
  }

  private static boolean ended(LifeCycle.State state) {
    return state == LifeCycle.State.CLOSING
        || state == LifeCycle.State.CLOSED
        || state == LifeCycle.State.EXCEPTION;
  }

  /** From now on the end of a group is no surprise. */
  public void beginClose() {
    closing.set(true);
    transport.beginClose();
    watcher.shutdownNow();
  }

  @Override
  public void close() {
    beginClose();
    if (closed.compareAndSet(false, true)) {
      try {
        server.close();
      } catch (IOException e) {
        throw new UncheckedIOException("stopping the Raft server failed", e);
      }
    }
  }
}
