package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.rollback.Mark;
import io.silkkv.raftsm.rollback.RollbackDetector;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link RollbackDetector} to the calls between Raft ports. Each vote carries the
 * candidate's marks, and a leader's appends carry them until one is answered on their connection.
 * That suffices, because no connection outlives the rollback of one of its ends. The reply to such
 * a request has the marks of its sender. Ratis skips the field, and so does a release without
 * marks. Thread-safe.
 *
 * <pre>
 * field 1001 of the requests and replies of requestVote and appendEntries = the bytes of {@link Mark}
 * </pre>
 */
public final class MarkExchange {
  private static final int FIELD = 1001;
  private static final String STARTING = "this node has not started all its groups";
  private static final String BANNED =
      "this replica lost a part of its log and waits until it has caught up";

  private volatile @Nullable RollbackDetector detector;

  /** Call it before the server starts. Without a detector, calls pass unchanged. */
  public void serve(RollbackDetector rollbacks) {
    detector = rollbacks;
  }

  /** A candidate's or leader's request, with its marks. */
  <M extends Message> M ask(M request, RaftRpcRequestProto header) {
    return withMarks(request, header.getReplyId(), header);
  }

  /** Throws unless the reply to such a request may count. */
  void hear(Message reply, RaftRpcRequestProto header) throws Refusal {
    RollbackDetector rollbacks = detector;
    if (rollbacks != null) {
      hear(rollbacks, reply, header.getReplyId(), header);
      checkBan(rollbacks, header);
    }
  }

  /** A voter's side. */
  RequestVoteReplyProto vote(
      RequestVoteRequestProto request, CheckedSupplier<RequestVoteReplyProto, IOException> voter)
      throws IOException {
    RollbackDetector rollbacks = detector;
    RaftRpcRequestProto header = request.getServerRequest();
    if (rollbacks != null) {
      hear(rollbacks, request, header.getRequestorId(), header);
      checkBan(rollbacks, header);
    }
    return withMarks(voter.get(), header.getRequestorId(), header);
  }

  private static void hear(
      RollbackDetector rollbacks, Message message, ByteString sender, RaftRpcRequestProto header)
      throws Refusal {
    if (!rollbacks.hear(sender.toStringUtf8(), group(header), marksIn(message))) {
      throw new Refusal(STARTING);
    }
  }

  private static void checkBan(RollbackDetector rollbacks, RaftRpcRequestProto header)
      throws Refusal {
    if (!rollbacks.mayElect(group(header))) {
      throw new Refusal(BANNED);
    }
  }

  Follower newFollower() {
    return new Follower();
  }

  /** A follower's side, for one group on one connection. Its checks do not overlap. */
  final class Follower {
    /** The entry that the leader of a term must have. */
    private volatile Position required = Position.NONE;

    /** The last term whose leader has shown that it has it, so that nothing is left to check. */
    private volatile long matchedTerm = -1;

    /** Throws unless the request may pass. */
    void check(AppendEntriesRequestProto append) throws Refusal {
      RollbackDetector rollbacks = detector;
      long term = append.getLeaderTerm();
      if (rollbacks == null || (term == matchedTerm && !hasMarks(append))) {
        return;
      }
      RaftRpcRequestProto header = append.getServerRequest();
      hear(rollbacks, append, header.getRequestorId(), header);
      Position committed = rollbacks.requiredOf(term, group(header));
      if (committed == null) {
        return;
      }
      if (contradicts(append, committed)) {
        rollbacks.leaderLacks(header.getRequestorId().toStringUtf8(), group(header), committed);
        throw new Refusal("this follower has committed entries that its leader lacks");
      }
      if (required.term() != term || committed.index() < required.index()) {
        required = new Position(term, committed.index());
      }
    }

    AppendEntriesReplyProto answer(
        AppendEntriesRequestProto append, AppendEntriesReplyProto reply) {
      RollbackDetector rollbacks = detector;
      RaftRpcRequestProto header = append.getServerRequest();
      AppendEntriesReplyProto sent = reply;
      Position wanted = required;
      if (rollbacks != null && reply.getIsHearbeat()) {
        // To a heartbeat, Ratis may answer with a commit index whose entry it has not synced yet.
        long held = rollbacks.heldIndex(group(header));
        sent =
            reply.toBuilder().setFollowerCommit(Math.min(held, reply.getFollowerCommit())).build();
      } else if (wanted.term() == append.getLeaderTerm()
          && reply.getMatchIndex() >= Math.max(0, wanted.index())) {
        matchedTerm = wanted.term();
      }
      return hasMarks(append) ? withMarks(sent, header.getRequestorId(), header) : sent;
    }
  }

  /**
   * Whether a request shows that its leader's log lacks an entry. Terms never fall along a log. A
   * leader that lacks the entry is refused until it goes back far enough to show it.
   */
  private static boolean contradicts(AppendEntriesRequestProto append, Position entry) {
    // Not at the entry itself: a leader that has purged it may know only the term of the next.
    if (append.hasPreviousLog()
        && append.getPreviousLog().getIndex() < entry.index()
        && append.getPreviousLog().getTerm() > entry.term()) {
      return true;
    }
    for (LogEntryProto sent : append.getEntriesList()) {
      if ((sent.getIndex() <= entry.index() && sent.getTerm() > entry.term())
          || (sent.getIndex() >= entry.index() && sent.getTerm() < entry.term())) {
        return true;
      }
    }
    return false;
  }

  private static long group(RaftRpcRequestProto header) {
    return RaftGroupId.valueOf(header.getRaftGroupId().getId()).getUuid().getLeastSignificantBits();
  }

  @SuppressWarnings("unchecked") // A changed copy has the type of its original.
  private <M extends Message> M withMarks(
      M message, ByteString receiver, RaftRpcRequestProto header) {
    RollbackDetector rollbacks = detector;
    if (rollbacks == null) {
      return message;
    }
    List<Mark> marks = rollbacks.marksFor(receiver.toStringUtf8(), group(header));
    var field =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(Mark.encode(marks)))
            .build();
    var fields = UnknownFieldSet.newBuilder().addField(FIELD, field).build();
    return (M) message.toBuilder().mergeUnknownFields(fields).build();
  }

  private static boolean hasMarks(Message message) {
    return message.getUnknownFields().hasField(FIELD);
  }

  private static List<Mark> marksIn(Message message) {
    return message.getUnknownFields().getField(FIELD).getLengthDelimitedList().stream()
        .flatMap(bytes -> Mark.decode(bytes.toByteArray()).stream())
        .toList();
  }
}
