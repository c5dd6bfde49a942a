package io.silkkv.node.serve.rpc.call;

import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;

/** Reads and changes the parts that all kinds of {@link StreamCall} have in common. */
public final class StreamCalls {
  private StreamCalls() {}

  public static RequestHeader header(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> call.getGet().getHeader();
      case BATCH_GET -> call.getBatchGet().getHeader();
      case WRITE -> call.getWrite().getHeader();
      case SCAN -> call.getScan().getHeader();
      case RELEASE_VIEW -> call.getReleaseView().getHeader();
      case READ_INDEX -> call.getReadIndex().getHeader();
      case COMMIT -> call.getCommit().getHeader();
      case SNAPSHOT_GET -> call.getSnapshotGet().getHeader();
      case PART -> call.getPart().getHeader();
      case OPEN_VIEW -> call.getOpenView().getHeader();
      case PIN -> call.getPin().getHeader();
      case ESTIMATE -> call.getEstimate().getHeader();
      case CALL_NOT_SET -> RequestHeader.getDefaultInstance();
    };
  }

  /** A copy of the call with another header. */
  public static StreamCall.Builder withHeader(StreamCall call, RequestHeader header) {
    StreamCall.Builder message = call.toBuilder();
    switch (call.getCallCase()) {
      case GET -> message.setGet(call.getGet().toBuilder().setHeader(header));
      case BATCH_GET -> message.setBatchGet(call.getBatchGet().toBuilder().setHeader(header));
      case WRITE -> message.setWrite(call.getWrite().toBuilder().setHeader(header));
      case SCAN -> message.setScan(call.getScan().toBuilder().setHeader(header));
      case RELEASE_VIEW ->
          message.setReleaseView(call.getReleaseView().toBuilder().setHeader(header));
      case READ_INDEX -> message.setReadIndex(call.getReadIndex().toBuilder().setHeader(header));
      case COMMIT -> message.setCommit(call.getCommit().toBuilder().setHeader(header));
      case SNAPSHOT_GET ->
          message.setSnapshotGet(call.getSnapshotGet().toBuilder().setHeader(header));
      case PART -> message.setPart(call.getPart().toBuilder().setHeader(header));
      case OPEN_VIEW -> message.setOpenView(call.getOpenView().toBuilder().setHeader(header));
      case PIN -> message.setPin(call.getPin().toBuilder().setHeader(header));
      case ESTIMATE -> message.setEstimate(call.getEstimate().toBuilder().setHeader(header));
      case CALL_NOT_SET -> {}
    }
    return message;
  }

  /** The view that a call names; its id is 0 if there is none. */
  public static PinnedView view(StreamCall call) {
    return switch (call.getCallCase()) {
      case SCAN -> call.getScan().getView();
      case BATCH_GET -> call.getBatchGet().getView();
      case OPEN_VIEW -> call.getOpenView().getPrevious();
      case RELEASE_VIEW -> call.getReleaseView().getView();
      default -> PinnedView.getDefaultInstance();
    };
  }

  static boolean isWrite(StreamCall call) {
    return call.hasWrite() || call.hasCommit() || call.hasPart();
  }

  public static WriteRequest write(StreamCall call) {
    if (call.hasPart()) {
      return call.getPart().getWrite();
    }
    return call.hasCommit() ? call.getCommit() : call.getWrite();
  }

  /** Asks a shard's leader how far it has applied the log. */
  public static StreamCall readIndex(long shardId) {
    StreamCall.Builder call = StreamCall.newBuilder();
    call.getReadIndexBuilder().getHeaderBuilder().setShardId(shardId);
    return call.build();
  }
}
