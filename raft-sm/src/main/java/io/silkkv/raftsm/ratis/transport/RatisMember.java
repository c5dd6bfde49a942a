package io.silkkv.raftsm.ratis.transport;

import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.PureJavaCrc32C;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Every private member of Ratis that SilkKV uses. A server {@linkplain #checkAll checks} them all
 * before it starts, because some are first needed in a failover or a replica change. This module's
 * page "Working around Ratis" says why each is needed. Thread-safe.
 */
public enum RatisMember {
  ROLE("server.impl.RaftServerImpl", "role", Use.READ, Object.class),
  FOLLOWER_STATE("server.impl.RoleInfo", "followerState", Use.READ, AtomicReference.class),
  IS_ELECTION_DUE("server.impl.FollowerState", "roleChangeChecking", Use.CALL, TimeDuration.class),
  BECOME_CANDIDATE("server.impl.RaftServerImpl", "changeToCandidate", Use.CALL, boolean.class),
  SERVER_STATE("server.impl.RaftServerImpl", "state", Use.READ, Object.class),
  REPLY_POOL("server.impl.RaftServerImpl", "serverExecutor", Use.WRITE, ExecutorService.class),
  SET_MEMBERS("server.impl.ServerState", "setRaftConf", Use.CALL, RaftConfiguration.class),
  TRANSFERS("server.impl.RaftServerImpl", "transferLeadership", Use.READ, Object.class),
  TRANSFER_TIMER("server.impl.TransferLeadership", "scheduler", Use.WRITE, TimeoutExecutor.class),
  CATCH_UP_GAP("server.impl.LeaderStateImpl", "stagingCatchupGap", Use.WRITE, int.class),
  TERM_FILE("server.storage.RaftStorageImpl", "metaFile", Use.READ, Object.class),
  TERM_WRITER("server.storage.RaftStorageImpl$MetaFile", "ref", Use.READ, AtomicReference.class),
  SEGMENT_BYTES(RatisMember.LOG, "segmentMaxSize", Use.WRITE, long.class),
  EVICTION_THREAD(RatisMember.LOG, "cacheEviction", Use.READ, AwaitToRun.class),
  LOG_CACHE(RatisMember.LOG, "cache", Use.READ, Object.class),
  OPEN_SEGMENT(RatisMember.CACHE, "openSegment", Use.READ, Object.class),
  CACHED_ENTRIES(RatisMember.SEGMENT, "entryCache", Use.READ, Map.class),
  CACHED_BYTES(RatisMember.SEGMENT, "totalCacheSize", Use.READ, AtomicLong.class),
  LOG_WORKER(RatisMember.LOG, "fileLogWorker", Use.READ, Object.class),
  SEGMENT_OUTPUT(RatisMember.LOG + "Worker", "out", Use.READ, Object.class),
  CHECKSUM(RatisMember.LOG + "OutputStream", "checksum", Use.WRITE, PureJavaCrc32C.class),
  BUFFERED_OUTPUT(RatisMember.LOG + "OutputStream", "out", Use.READ, Object.class),
  CHANNEL(
      "server.raftlog.segmented.BufferedWriteChannel", "fileChannel", Use.WRITE, FileChannel.class);

  private static final String LOG = "server.raftlog.segmented.SegmentedRaftLog";
  private static final String CACHE = "server.raftlog.segmented.SegmentedRaftLogCache";
  private static final String SEGMENT = "server.raftlog.segmented.LogSegment";

  private static final Resolution RESOLVED = resolveAll(RaftServer.class.getClassLoader());

  private enum Use {
    READ,
    /** Most fields that are written are final. */
    WRITE,
    CALL
  }

  /** The members that can be used, and one sentence about each of the others. */
  record Resolution(Map<RatisMember, AccessibleObject> members, List<String> problems) {
    void check() throws IOException {
      if (!problems.isEmpty()) {
        throw new IOException("SilkKV cannot use Ratis: " + String.join(" ", problems));
      }
    }
  }

  private final String className;
  private final String memberName;
  private final Use use;

  /** Of the field, or of the method's only parameter. */
  private final Class<?> type;

  RatisMember(String className, String memberName, Use use, Class<?> type) {
    this.className = "org.apache.ratis." + className;
    this.memberName = memberName;
    this.use = use;
    this.type = type;
  }

  /**
   * @throws IOException that names each member which this Ratis lacks, or this JVM protects
   */
  public static void checkAll() throws IOException {
    RESOLVED.check();
  }

  static Resolution resolveAll(ClassLoader ratis) {
    Map<RatisMember, AccessibleObject> members = new EnumMap<>(RatisMember.class);
    List<String> missing = new ArrayList<>();
    List<String> refused = new ArrayList<>();
    for (RatisMember member : values()) {
      try {
        members.put(member, member.resolve(ratis));
      } catch (IllegalAccessException | InaccessibleObjectException e) {
        refused.add(member.toString());
      } catch (ReflectiveOperationException | LinkageError e) {
        missing.add(member.toString());
      }
    }
    List<String> problems = new ArrayList<>();
    if (!missing.isEmpty()) {
      problems.add("This release lacks " + missing + "; use the Ratis jars that come with SilkKV.");
    }
    if (!refused.isEmpty()) {
      problems.add(
          "This JVM protects "
              + refused
              + "; put Ratis on the class path, and from JDK 26 on pass"
              + " --enable-final-field-mutation=ALL-UNNAMED.");
    }
    return new Resolution(members, problems);
  }

  @SuppressForbidden(reason = "Ratis offers no other way")
  private AccessibleObject resolve(ClassLoader ratis) throws ReflectiveOperationException {
    Class<?> owner = Class.forName(className, false, ratis);
    if (use == Use.CALL) {
      Method method = owner.getDeclaredMethod(memberName, type);
      method.setAccessible(true);
      return method;
    }
    Field field = owner.getDeclaredField(memberName);
    if (!type.isAssignableFrom(field.getType())) {
      throw new NoSuchFieldException(memberName);
    }
    field.setAccessible(true);
    if (use == Use.WRITE) {
      // The JVM checks this as it would check a write.
      var _ = MethodHandles.lookup().unreflectSetter(field);
    }
    return field;
  }

  Object get(Object owner) {
    try {
      return ((Field) resolved()).get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + this, e);
    }
  }

  void set(Object owner, Object value) {
    try {
      ((Field) resolved()).set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot write " + this, e);
    }
  }

  @Nullable Object call(Object owner, Object argument) throws ReflectiveOperationException {
    return ((Method) resolved()).invoke(owner, argument);
  }

  private AccessibleObject resolved() {
    return Objects.requireNonNull(RESOLVED.members().get(this), memberName);
  }

  @Override
  public String toString() {
    return className + "." + memberName;
  }
}
