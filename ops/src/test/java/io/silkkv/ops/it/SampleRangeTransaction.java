package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.stub.BlockingClientCall;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import io.silkkv.raftsm.command.Versions;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A transaction of {@link SampleLevelNine}, whose coordinator dies midway. In each of two shards it
 * puts a key, deletes a range and has a range condition. Part 0 lies in the first shard, and all
 * others in the second. Part 1 has the session, and each later part only checks that a key is
 * absent.
 */
final class SampleRangeTransaction {
  private static final String CHANGES =
      """
      conditions { key: "KEY/read/" none_newer { end: "KEY/read0" sequence: 1 } }
      mutations { put { key: "KEY/put" value: "new" } }
      mutations { delete_range { start: "KEY/gone/" end: "KEY/gone0" } }
      """;

  /** How far its coordinator has come. */
  enum Progress {
    /** Only the first shard has voted, so it must abort. */
    HALF,
    /** All parts have voted yes. */
    VOTED,
    /** The second shard has committed, and its session waits for the versions. */
    COMMITTED,
    /** Both have committed, and the session has the versions. */
    SETTLED
  }

  private final String name;
  private final Progress progress;
  private final List<PartSpan> spans = new ArrayList<>();

  /** Those that the shards have answered to its commit. */
  private Versions versions = Versions.NONE;

  SampleRangeTransaction(String name, Progress progress, int parts) {
    this.name = name;
    this.progress = progress;
    for (int part = 0; part < parts; part++) {
      spans.add(
          part < 2
              ? PartSpan.before(Slice.utf8(key(part, "gone/")), Slice.utf8(key(part, "read0")))
              : new PartSpan(Slice.utf8(checkedKey(part)), Slice.utf8(checkedKey(part))));
    }
  }

  Progress progress() {
    return progress;
  }

  UUID client() {
    return new UUID(9, name.hashCode());
  }

  TransactionAttempt attempt() {
    return new TransactionAttempt(name.hashCode(), 1, 0);
  }

  /** One of its keys, in shard 0 or 1. */
  String key(int shard, String last) {
    return (shard == 0 ? "0/" : "z/") + name + "/" + last;
  }

  private String checkedKey(int part) {
    return key(1, "wide/" + (10_000 + part));
  }

  /** Its keys before it begins. */
  Map<String, String> before() {
    return Map.of(key(0, "gone/1"), "old", key(1, "gone/1"), "old");
  }

  /** Its keys once it is resolved. */
  Map<String, String> after() {
    return progress == Progress.HALF
        ? before()
        : Map.of(key(0, "put"), "new", key(1, "put"), "new");
  }

  /** The client's request, which begins with the changes of the second shard. */
  WriteRequest request() throws TextFormat.ParseException {
    WriteRequest.Builder request = write(1).toBuilder().mergeFrom(write(0));
    for (int part = 2; part < spans.size(); part++) {
      request.mergeFrom(write(part));
    }
    return request.build();
  }

  private WriteRequest write(int part) throws TextFormat.ParseException {
    WriteRequest.Builder write = WriteRequest.newBuilder();
    if (part >= 2) {
      return write.addConditions(RawCalls.absent(checkedKey(part))).build();
    }
    TextFormat.merge(CHANGES.replace("KEY/", key(part, "")), write);
    return (part == 1 ? write.setSession(RawCalls.session(client(), 1)) : write).build();
  }

  /** Sends its steps for shard 0 or 1, in that order, to the shard's leader. */
  void advance(int shard, BlockingClientCall<StreamRequest, StreamResponse> leader)
      throws Exception {
    if (shard == 1 && progress == Progress.HALF) {
      return;
    }
    int last = shard == 0 ? 0 : spans.size() - 1;
    for (int part = shard; part <= last; part++) {
      assertThat(send(leader, prepare(part), write(part)))
          .isInstanceOf(CommandResult.Prepared.class);
    }
    assertThat(send(leader, new Inquire(attempt(), last, spans.get(last).first())))
        .isInstanceOf(CommandResult.Prepared.class);

    if (progress == Progress.SETTLED || (progress == Progress.COMMITTED && shard == 1)) {
      Commit commit = new Commit(attempt(), spans.get(shard).first(), List.of(), true);
      CommandResult.Ended ended = (CommandResult.Ended) send(leader, commit);
      versions = versions.plus(ended.versions());
      if (progress == Progress.SETTLED && shard == 1) {
        Settle settle = new Settle(List.of(new Settle.Call(attempt(), ended.home(), versions)));
        assertThat(send(leader, settle)).isInstanceOf(CommandResult.Ended.class);
      }
    }
  }

  private Prepare prepare(int part) {
    List<Integer> places = part == 0 ? List.of(2, 3) : part == 1 ? List.of(0, 1) : List.of();
    Prepare step =
        new Prepare(attempt(), spans, part, 0, List.of(), Prepare.Mode.BUDGETED).placed(places);
    return spans.size() > Long.SIZE ? step.rooted() : step;
  }

  private static CommandResult send(
      BlockingClientCall<StreamRequest, StreamResponse> leader, TransactionStep step)
      throws Exception {
    return send(leader, step, WriteRequest.getDefaultInstance());
  }

  private static CommandResult send(
      BlockingClientCall<StreamRequest, StreamResponse> leader,
      TransactionStep step,
      WriteRequest write)
      throws Exception {
    PartRequest.Builder part =
        PartRequest.newBuilder()
            .setStep(ByteString.copyFrom(StepCodec.encode(step)))
            .setWrite(write);
    StreamRequest request =
        StreamRequest.newBuilder().addCalls(StreamCall.newBuilder().setPart(part)).build();
    StreamReply reply;
    // Even a prepare may be repeated here, because no node can end its attempt meanwhile.
    do {
      leader.write(request);
      reply = leader.read().getReplies(0);
    } while (reply.getError().getReason() == Reason.UNAVAILABLE);
    assertThat(reply.hasPart()).as("%s", reply).isTrue();
    return ResultCodec.decode(reply.getPart().getResult().toByteArray());
  }

  @Override
  public String toString() {
    return name;
  }
}
