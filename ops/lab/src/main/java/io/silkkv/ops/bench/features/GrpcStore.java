package io.silkkv.ops.bench.features;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The generated stubs, as docs/develop/grpc.md has other languages use them. */
record GrpcStore(Channel channel) implements Store {
  private KvGrpc.KvBlockingStub kv() {
    return KvGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
  }

  @Override
  public String get(String key) {
    return text(kv().get(GetRequest.newBuilder().setKey(copyFromUtf8(key)).build()));
  }

  @Override
  public void put(String key, String value) {
    batch(Map.of(key, value));
  }

  @Override
  public void batch(Map<String, String> entries) {
    var request = WriteRequest.newBuilder();
    entries.forEach((key, value) -> request.addMutations(putOf(key, value)));
    write(request);
  }

  @Override
  public Map<String, String> scan(String prefix) {
    var range =
        ScanRequest.newBuilder().setStart(copyFromUtf8(prefix)).setEnd(copyFromUtf8(prefix + "~"));
    Map<String, String> found = new HashMap<>();
    for (var pages = kv().scan(range.build()); pages.hasNext(); ) {
      for (var entry : pages.next().getEntriesList()) {
        found.put(entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8());
      }
    }
    return found;
  }

  @Override
  public void transact(List<String> keys) {
    List<GetResponse> read = kv().snapshotGet(getOf(keys).build()).getValuesList();
    var request = WriteRequest.newBuilder().setSkipVersions(true);
    for (int i = 0; i < keys.size(); i++) {
      request.addMutations(putOf(keys.get(i), Store.changed(text(read.get(i)))));
      var unchanged = request.addConditionsBuilder();
      unchanged.setKey(copyFromUtf8(keys.get(i))).setVersionEquals(read.get(i).getVersion());
    }
    write(request);
  }

  @Override
  public List<String> view(List<String> keys) {
    PinnedView view = kv().openView(OpenViewRequest.getDefaultInstance()).getView();
    List<GetResponse> read = kv().batchGet(getOf(keys).setView(view).build()).getValuesList();
    var _ = kv().releaseView(ReleaseViewRequest.newBuilder().setView(view).build());
    return read.stream().map(GrpcStore::text).toList();
  }

  @Override
  public void putExpiring(Map<String, String> entries) {
    var request = WriteRequest.newBuilder();
    entries.forEach((key, value) -> request.addMutations(expiringPutOf(key, value)));
    write(request);
  }

  @Override
  public Closeable lock(String key) {
    var take = WriteRequest.newBuilder().addMutations(expiringPutOf(key, "held"));
    take.addConditionsBuilder().setKey(copyFromUtf8(key)).setAbsent(true);
    long token = write(take).getVersion();
    var release = WriteRequest.newBuilder();
    release.addConditionsBuilder().setKey(copyFromUtf8(key)).setVersionEquals(token);
    release.addMutationsBuilder().getDeleteBuilder().setKey(copyFromUtf8(key));
    return () -> write(release);
  }

  @Override
  public List<Long> increment(List<String> keys, long delta) {
    var request = WriteRequest.newBuilder();
    for (String key : keys) {
      request.addMutationsBuilder().getIncrementBuilder().setKey(copyFromUtf8(key)).setDelta(delta);
    }
    return write(request).getCountersList();
  }

  @Override
  public Map<String, String> watch(String prefix, int puts, Bench.Action write)
      throws IOException, InterruptedException {
    var open = WatchRequest.newBuilder().setWatchId(1);
    open.getOpenBuilder().setKey(copyFromUtf8(prefix)).setPrefix(true);
    var call = WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(TIMEOUT).stream();
    Map<String, String> seen = new HashMap<>();
    try {
      call.write(open.build());
      while (seen.size() < puts) {
        for (WatchUpdate update : Objects.requireNonNull(call.read()).getUpdatesList()) {
          if (update.hasOpened()) {
            write.run();
          }
          for (var put : update.getChangesList()) {
            seen.put(put.getKey().toStringUtf8(), put.getValue().toStringUtf8());
          }
        }
      }
      return seen;
    } catch (StatusException e) {
      throw new IOException(e);
    } finally {
      call.cancel("done", null);
    }
  }

  @CanIgnoreReturnValue
  private WriteResponse write(WriteRequest.Builder request) {
    return kv().write(request.build());
  }

  private static Mutation.Builder putOf(String key, String value) {
    return Mutation.newBuilder()
        .setPut(Mutation.Put.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)));
  }

  private static Mutation.Builder expiringPutOf(String key, String value) {
    var put = Mutation.ExpiringPut.newBuilder().setTtlMillis(TTL.toMillis());
    return Mutation.newBuilder()
        .setExpiringPut(put.setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)));
  }

  private static BatchGetRequest.Builder getOf(List<String> keys) {
    var request = BatchGetRequest.newBuilder();
    keys.forEach(key -> request.addKeys(copyFromUtf8(key)));
    return request;
  }

  private static String text(GetResponse read) {
    return read.getValue().toStringUtf8();
  }
}
