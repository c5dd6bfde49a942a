package io.silkkv.raftsm.apply;

import static io.silkkv.raftsm.apply.SessionOutcomes.RESULT_BYTES;

import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.CommandResult.TooManyClients;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.Versions;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a retried write apply at most once. For each client, a <em>session</em> remembers the
 * outcomes of its recent writes by their sequence numbers.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The table is a function of the shard's log, its clock and its bounds included. So all
 *       replicas give a retry the same answer, also after a replay.
 *   <li>An open session forgets an outcome only by raising its floor above that sequence, and the
 *       floor never falls. A retry finds its outcome or gets {@link SessionExpired}; it is never
 *       applied again.
 *   <li>A session that its client has not closed ends only after it was idle: for {@link
 *       SessionOptions#idleLimit}, or for five minutes if its place is needed. Until then a full
 *       table turns new clients away. So no client can make another's retry apply twice.
 *   <li>A client has a session or a tombstone, never both.
 *   <li>Sessions are in the order of their last use, which is never after the table's clock.
 *   <li>{@link #resultCount} is the weight of all outcomes. The memory bounds rest on it.
 * </ol>
 *
 * <p>Memory must be bounded, so something has to be forgotten. Evicting the least recently used
 * session, as a cache would, lets a crowd of new clients push out one that is about to retry. Here
 * the client that holds most outcomes loses its lowest ones instead, which invariant 2 makes safe.
 * A client whose session has ended gets {@link SessionExpired} if it ever acknowledged an outcome.
 * Otherwise it looks like a new one, so its retries must come within the times of invariant 3.
 *
 * <p>The clock advances only between two entries of the same term, by that leader's time, and in
 * short steps. Clocks of different nodes are never compared: one that is an hour ahead would end
 * all sessions just when clients retry after a failover.
 *
 * <p>A closed session frees its place and leaves a tombstone, so that a delayed duplicate is not
 * taken for a new client's first write. If the close is {@linkplain SessionClose#settled settled},
 * no such duplicate is expected, and the tombstone is dropped whenever memory is needed. Any other
 * tombstone stays as long as the idle session would have.
 *
 * <p>Its bytes, stored with every flush, in checkpoints and in both halves of a split:
 *
 * <pre>
 * table    = version:u8 (1)  log-millis:varint  clock-term:varint  clock-millis:varint
 *            count:varint  session*                        (longest idle first)
 *          | version:u8 (3)  the same fields  settled:tombstones  unsettled:tombstones
 *                                                          (only with {@link SessionTombstones})
 * session  = client-id:16 bytes  idle-millis:varint  outcomes    ({@link SessionOutcomes})
 * </pre>
 *
 * <p>Not thread-safe: guarded by the mutex of the shard's store.
 */
public final class SessionTable {
  static final int VERSION = 1;

  /** 2 is taken by {@link ShardState}, whose bytes may begin with a table. */
  static final int TOMBSTONES_VERSION = 3;

  /** A longer gap between two entries counts as this much: the clock may have been set. */
  static final long LONGEST_STEP_MILLIS = 60_000;

  /** A client that was idle for less keeps its place although others want one. */
  static final long PLACE_KEPT_MILLIS = 300_000;

  /** What a client and a tombstone take in memory, about. */
  static final long SESSION_BYTES = 176;

  static final long TOMBSTONE_BYTES = 104;

  /** New clients are turned away from this many unsettled tombstones per place on. */
  static final long UNSETTLED_PER_PLACE = 10;

  /** A client with fewer outcomes than this is not worth a search for the one with most. */
  private static final int FEW_RESULTS = 4;

  private static final SessionExpired EXPIRED = new SessionExpired();
  private static final TooManyClients TOO_MANY = new TooManyClients();
  private static final int SMALLEST_SESSION_BYTES = 19;

  private final SessionOptions options;
  private final long idleLimitMillis;
  // Ordered by last access, and record() follows begin() at once: the longest idle comes first.
  private final LinkedHashMap<UUID, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
  private final SessionTombstones settled = new SessionTombstones();
  private final SessionTombstones unsettled = new SessionTombstones();
  // The clock of the log: time that passed since its beginning, as far as it was seen.
  private long logMillis;
  // The last entry's term and leader time.
  private long clockTerm;
  private long clockMillis;
  // The weight of all outcomes.
  private int resultCount;
  // Bound of memory, said by the last entry.
  private long limitBytes = Long.MAX_VALUE;

  private void weighed(int change) {
    resultCount += change;
  }

  /** What is known of one client. */
  private static final class Session {
    private final SessionOutcomes outcomes;
    private long lastUsedMillis;

    Session(IntConsumer weighed) {
      this.outcomes = new SessionOutcomes(weighed);
    }
  }

  /** The clock of the log. */
  long logMillis() {
    return logMillis;
  }

  public SessionTable(SessionOptions options) {
    this.options = options;
    this.idleLimitMillis = options.idleLimit().toMillis();
  }

  /**
   * The table of a shard that takes the place of two. Depends only on what {@link #encode} stores
   * of them, and changes neither.
   *
   * <p>Their clocks are unrelated, so sessions and tombstones keep their age. A session that is
   * closed in one table is closed. Recent clients stay even if there are too many: new ones are
   * turned away until there is a free place.
   */
  public static SessionTable merged(SessionTable left, SessionTable right) {
    SessionTable table = new SessionTable(left.options);
    table.logMillis = Math.max(left.logMillis, right.logMillis);
    for (SessionTable part : List.of(left, right)) {
      long shift = table.logMillis - part.logMillis;
      table.settled.addAll(part.settled, shift);
      table.unsettled.addAll(part.unsettled, shift);
      part.sessions.forEach((clientId, session) -> {
        if (!left.isClosed(clientId) && !right.isClosed(clientId)) {
          table.absorb(clientId, session, shift);
        }
      });
    }
    table.settled.removeAll(table.unsettled);
    table.restoreOrderAndBounds();
    return table;
  }

  private void absorb(UUID clientId, Session other, long shiftMillis) {
    Session session = sessions.computeIfAbsent(clientId, id -> new Session(this::weighed));
    session.lastUsedMillis = Math.max(session.lastUsedMillis, other.lastUsedMillis + shiftMillis);
    session.outcomes.absorb(other.outcomes);
    session.outcomes.keep(options.maxResultsPerSession());
  }

  private void restoreOrderAndBounds() {
    Map<UUID, Session> unordered = new LinkedHashMap<>(sessions);
    sessions.clear();
    unordered.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().lastUsedMillis))
        .forEachOrdered(entry -> sessions.put(entry.getKey(), entry.getValue()));
    boolean made = true;
    while (made && sessions.size() > options.maxSessions()) {
      made = makePlace();
    }
    while (resultCount > options.maxResults()) {
      largest().forgetHalf();
    }
    trimTombstones(sessions.size());
  }

  /** Moves the clock of the log, which never runs backwards, and forgets idle sessions. */
  void advance(long term, long leaderMillis) {
    if (term == clockTerm && leaderMillis > clockMillis) {
      logMillis += Math.min(leaderMillis - clockMillis, LONGEST_STEP_MILLIS);
    }
    clockTerm = term;
    clockMillis = leaderMillis;
    settled.dropUpTo(logMillis - PLACE_KEPT_MILLIS, 0);
    unsettled.dropUpTo(logMillis - idleLimitMillis, 0);
    Iterator<Session> eldestFirst = sessions.values().iterator();
    while (eldestFirst.hasNext()) {
      Session session = eldestFirst.next();
      if (logMillis - session.lastUsedMillis < idleLimitMillis) {
        return;
      }
      session.outcomes.discard();
      eldestFirst.remove();
    }
  }

  /**
   * How much memory the table may take, from the present entry on. Half of it is for clients: those
   * that were idle for five minutes are evicted, and new ones are turned away. What clients do not
   * take, but half of it at least, is for outcomes.
   *
   * @param bytes 0 for no bound
   */
  void limit(long bytes) {
    limitBytes = bytes == 0 ? Long.MAX_VALUE : bytes;
    trimTombstones(sessions.size());
    boolean made = true;
    while (made && clientBytes() > limitBytes / 2) {
      made = makePlace();
    }
    forgetResultsOverLimit();
  }

  /** Memory of the table, about. */
  public long bytes() {
    return clientBytes() + resultCount * RESULT_BYTES;
  }

  private long clientBytes() {
    return sessions.size() * SESSION_BYTES + tombstones() * TOMBSTONE_BYTES;
  }

  private int tombstones() {
    return settled.size() + unsettled.size();
  }

  /** Whether one more client fits, after forgetting what may be forgotten for it. */
  private boolean admit() {
    trimTombstones(sessions.size() + 1);
    boolean full =
        sessions.size() >= options.maxSessions() || clientBytes() + SESSION_BYTES > limitBytes / 2;
    return unsettled.size() < maxUnsettled() && (!full || makePlace());
  }

  private long maxUnsettled() {
    return UNSETTLED_PER_PLACE * options.maxSessions();
  }

  /** Drops tombstones, as far as they may go, until they fit beside so many sessions. */
  private void trimTombstones(int places) {
    long capacity = (limitBytes / 2 - places * SESSION_BYTES) / TOMBSTONE_BYTES;
    unsettled.dropUpTo(logMillis - PLACE_KEPT_MILLIS, Math.min(capacity, maxUnsettled() - 1));
    settled.dropUpTo(logMillis, Math.min(capacity - unsettled.size(), options.maxSessions()));
  }

  private void forgetResultsOverLimit() {
    long capacity = Math.max(limitBytes / 2, limitBytes - clientBytes());
    if (resultCount * RESULT_BYTES <= capacity) {
      return;
    }
    // Somewhat more than needed, so that the search is not made for every command.
    long target = capacity / RESULT_BYTES / 8 * 7;
    while (resultCount > target) {
      SessionOutcomes largest = largest();
      if (largest.load() < FEW_RESULTS) {
        forgetLongestIdle(target);
      } else {
        largest.forgetHalf();
      }
    }
  }

  private void forgetLongestIdle(long target) {
    for (Session session : sessions.values()) {
      if (resultCount <= target) {
        return;
      }
      session.outcomes.keep(0);
    }
  }

  /**
   * Takes note of a command before it is applied.
   *
   * @return what to answer instead of applying it; null when it must be applied now
   */
  @Nullable CommandResult begin(SessionStamp stamp) {
    if (stamp.sequence() < stamp.acknowledgedBelow()) {
      return EXPIRED;
    }
    Session session = sessions.get(stamp.clientId());
    if (session == null) {
      if (stamp.acknowledgedBelow() > 1) {
        // It knows outcomes that were given here, so it was known here, and was forgotten: whether
        // this write was applied before nobody can tell any more.
        return EXPIRED;
      }
      if (isClosed(stamp.clientId())) {
        return EXPIRED;
      }
      if (!admit()) {
        return TOO_MANY;
      }
      session = new Session(this::weighed);
      sessions.put(stamp.clientId(), session);
    }
    session.lastUsedMillis = logMillis;
    SessionOutcomes outcomes = session.outcomes;
    outcomes.forgetBelow(stamp.acknowledgedBelow());
    return outcomes.hasForgotten(stamp.sequence()) ? EXPIRED : outcomes.get(stamp.sequence());
  }

  /** Remembers the result of a command for which {@link #begin} returned null just before. */
  void record(SessionStamp stamp, CommandResult result) {
    Session session = sessions.get(stamp.clientId());
    if (session == null || session.outcomes.put(stamp.sequence(), result) != null) {
      throw new IllegalStateException("result without begin: " + stamp);
    }
    assert session.lastUsedMillis == logMillis : "invariant 5: the clock has moved since begin";
    session.outcomes.forgetOneOver(options.maxResultsPerSession());
    keepBounds();
  }

  /** Gives an attempt's outcome its versions, unless that is forgotten. */
  void settle(SessionStamp stamp, TransactionAttempt attempt, Versions versions) {
    Session session = sessions.get(stamp.clientId());
    if (session == null) {
      return;
    }
    // The lookup has moved it to the end of the order.
    session.lastUsedMillis = logMillis;
    if (session.outcomes.settle(stamp.sequence(), attempt, versions)) {
      keepBounds();
    }
  }

  private void keepBounds() {
    while (resultCount > options.maxResults()) {
      largest().forgetHalf();
    }
    forgetResultsOverLimit();
  }

  /** Ends a session. May be repeated, and may overtake the session's first write. */
  void close(SessionClose close) {
    Session session = sessions.remove(close.clientId());
    if (session != null) {
      session.outcomes.discard();
    } else if (isClosed(close.clientId()) || !admit()) {
      // Safe without a tombstone too: a write that is still to come would be its first.
      return;
    }
    assert !isClosed(close.clientId()) : "invariant 4: " + close;
    (close.settled() ? settled : unsettled).add(close.clientId(), logMillis);
    trimTombstones(sessions.size());
  }

  private boolean isClosed(UUID clientId) {
    return settled.contains(clientId) || unsettled.contains(clientId);
  }

  /** Forgets the longest idle client; false when even that one came a moment ago. */
  private boolean makePlace() {
    Iterator<Session> eldestFirst = sessions.values().iterator();
    if (!eldestFirst.hasNext()) {
      return false;
    }
    Session eldest = eldestFirst.next();
    if (logMillis - eldest.lastUsedMillis < PLACE_KEPT_MILLIS) {
      return false;
    }
    eldest.outcomes.discard();
    eldestFirst.remove();
    return true;
  }

  /** Those of the session that has most; of equal ones the longest idle. */
  private SessionOutcomes largest() {
    SessionOutcomes largest = null;
    for (Session session : sessions.values()) {
      if (largest == null || session.outcomes.load() > largest.load()) {
        largest = session.outcomes;
      }
    }
    return Objects.requireNonNull(largest, "outcomes without sessions");
  }

  /** Whether a session is open. Changes nothing, not even the order of use. */
  public boolean knows(UUID clientId) {
    return sessions.containsKey(clientId);
  }

  /** Number of open sessions. */
  public int size() {
    return sessions.size();
  }

  /** Number of outcomes that are remembered. */
  int resultCount() {
    return resultCount;
  }

  /** The table as bytes; equal tables give equal bytes. */
  public byte[] encode() {
    assert isConsistent() : "invariants 4 to 6";
    ByteWriter out =
        new ByteWriter(32 + 32 * sessions.size() + 12 * resultCount + 20 * tombstones());
    int version = tombstones() == 0 ? VERSION : TOMBSTONES_VERSION;
    out.u8(version).varint(logMillis).varint(clockTerm).varint(clockMillis);
    out.varint(sessions.size());
    for (Map.Entry<UUID, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      out.uuid(entry.getKey());
      out.varint(logMillis - session.lastUsedMillis);
      session.outcomes.encode(out);
    }
    if (version == TOMBSTONES_VERSION) {
      settled.encode(out, logMillis);
      unsettled.encode(out, logMillis);
    }
    return out.finish();
  }

  /** Visits all outcomes, as {@link #encode} does anyway. */
  private boolean isConsistent() {
    long lastUsed = Long.MIN_VALUE;
    int weight = 0;
    for (Map.Entry<UUID, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      if (isClosed(entry.getKey()) || session.lastUsedMillis < lastUsed) {
        return false;
      }
      lastUsed = session.lastUsedMillis;
      weight += session.outcomes.weight();
    }
    return lastUsed <= logMillis && weight == resultCount;
  }

  /**
   * Reads a table.
   *
   * @param bytes what {@link #encode} gave; no bytes at all give an empty table
   * @throws EntryFormatException when the bytes are damaged or of a newer format
   */
  public static SessionTable decode(byte[] bytes, SessionOptions options) {
    SessionTable table = new SessionTable(options);
    if (bytes.length == 0) {
      return table;
    }
    ByteReader in = new ByteReader("session table", bytes, bytes.length);
    int version = in.version(TOMBSTONES_VERSION);
    if (version != VERSION && version != TOMBSTONES_VERSION) {
      throw in.corrupt("format version " + version);
    }
    table.logMillis = in.varint();
    table.clockTerm = in.varint();
    table.clockMillis = in.varint();
    int count = in.count(SMALLEST_SESSION_BYTES);
    for (int i = 0; i < count; i++) {
      UUID clientId = in.uuid();
      if (table.sessions.put(clientId, table.decodeSession(in)) != null) {
        throw in.corrupt("client " + clientId + " twice");
      }
    }
    if (version == TOMBSTONES_VERSION) {
      table.settled.decode(in, table.logMillis);
      table.unsettled.decode(in, table.logMillis);
    }
    in.end();
    return table;
  }

  private Session decodeSession(ByteReader in) {
    Session session = new Session(this::weighed);
    session.lastUsedMillis = logMillis - in.varint();
    session.outcomes.decode(in);
    return session;
  }
}
