package io.silkkv.ops.bench.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.silkkv.ops.bench.frame.Bench;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** etcd through jetcd. */
record EtcdStore(Client client, KV kv) implements Store.Reference {
  /** Talks to the leader, as SilkKV's clients do. */
  static Store.Reference ofLeader(List<String> endpoints) throws IOException {
    for (String endpoint : endpoints) {
      Client client = Client.builder().endpoints("http://" + endpoint).build();
      var status = done(client.getMaintenanceClient().statusMember("http://" + endpoint));
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return new EtcdStore(client, client.getKVClient());
      }
      client.close();
    }
    throw new IOException("etcd has no leader");
  }

  @Override
  public String get(String key) {
    return text(done(kv.get(bytes(key))));
  }

  @Override
  public void put(String key, String value) {
    done(kv.put(bytes(key), bytes(value)));
  }

  @Override
  public void batch(Map<String, String> entries) {
    putAll(entries, PutOption.DEFAULT);
  }

  @Override
  public Map<String, String> scan(String prefix) {
    return texts(done(kv.get(bytes(prefix), GetOption.builder().isPrefix(true).build())).getKvs());
  }

  @Override
  public void transact(List<String> keys) {
    List<Cmp> unchanged = new ArrayList<>();
    List<Op> puts = new ArrayList<>();
    for (GetResponse read : getAll(keys)) {
      KeyValue old = read.getKvs().get(0);
      unchanged.add(
          new Cmp(old.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(old.getModRevision())));
      puts.add(Op.put(old.getKey(), bytes(Store.changed(text(read))), PutOption.DEFAULT));
    }
    done(kv.txn().If(unchanged.toArray(Cmp[]::new)).Then(puts.toArray(Op[]::new)).commit());
  }

  @Override
  public List<String> view(List<String> keys) {
    return getAll(keys).stream().map(EtcdStore::text).toList();
  }

  @Override
  public void putExpiring(Map<String, String> entries) {
    putAll(entries, PutOption.builder().withLeaseId(lease()).build());
  }

  @Override
  public Closeable lock(String key) {
    long lease = lease();
    done(client.getLockClient().lock(bytes(key), lease));
    return () -> done(client.getLeaseClient().revoke(lease));
  }

  @Override
  public Map<String, String> watch(String prefix, int puts, Bench.Action write)
      throws IOException, InterruptedException {
    BlockingQueue<WatchResponse> updates = new LinkedBlockingQueue<>();
    WatchOption option = WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
    List<KeyValue> seen = new ArrayList<>();
    var watcher = client.getWatchClient().watch(bytes(prefix), option, updates::add);
    try (watcher) {
      while (seen.size() < puts) {
        WatchResponse update = updates.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (Objects.requireNonNull(update, "no change came").isCreatedNotify()) {
          write.run();
        }
        update.getEvents().forEach(event -> seen.add(event.getKeyValue()));
      }
    }
    return texts(seen);
  }

  @Override
  public long backUp(Path directory) throws IOException {
    Path file = Files.createDirectory(directory).resolve("snapshot.db");
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      done(client.getMaintenanceClient().snapshot(out));
      out.getFD().sync();
    }
    return Files.size(file);
  }

  @Override
  public long secondsLeft(String key) {
    long lease = done(kv.get(bytes(key))).getKvs().get(0).getLease();
    return done(client.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT)).getTTL();
  }

  @Override
  public void deletePrefix(String prefix) {
    done(kv.delete(bytes(prefix), DeleteOption.builder().isPrefix(true).build()));
  }

  private long lease() {
    return done(client.getLeaseClient().grant(TTL.toSeconds())).getID();
  }

  private void putAll(Map<String, String> entries, PutOption option) {
    Txn puts = kv.txn();
    entries.forEach((key, value) -> puts.Then(Op.put(bytes(key), bytes(value), option)));
    done(puts.commit());
  }

  private List<GetResponse> getAll(List<String> keys) {
    Op[] gets = keys.stream().map(key -> Op.get(bytes(key), GetOption.DEFAULT)).toArray(Op[]::new);
    return done(kv.txn().Then(gets).commit()).getGetResponses();
  }

  @CanIgnoreReturnValue
  private static <T> T done(CompletableFuture<T> call) {
    return call.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, US_ASCII);
  }

  private static String text(GetResponse read) {
    return read.getKvs().isEmpty() ? "" : read.getKvs().get(0).getValue().toString(US_ASCII);
  }

  private static Map<String, String> texts(List<KeyValue> entries) {
    return entries.stream()
        .collect(
            Collectors.toMap(
                entry -> entry.getKey().toString(US_ASCII),
                entry -> entry.getValue().toString(US_ASCII)));
  }
}
