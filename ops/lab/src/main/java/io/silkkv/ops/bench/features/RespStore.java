package io.silkkv.ops.bench.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.ops.bench.generator.RespConnection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The commands of Redis, for it and for the gateway. */
record RespStore(RespConnection connection) implements Store.Reference {
  private static final String UNLOCK =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";
  private static final String CHANGE =
      "for _, key in ipairs(KEYS) do local old = redis.call('get', key)"
          + " redis.call('set', key, old:sub(2) .. old:sub(1, 1)) end";

  @Override
  public String get(String key) throws IOException {
    return text(call("GET", key));
  }

  @Override
  public void put(String key, String value) throws IOException {
    call("SET", key, value);
  }

  @Override
  public void batch(Map<String, String> entries) throws IOException {
    call("MSET", entries);
  }

  @Override
  public Map<String, String> scan(String prefix) throws IOException {
    Map<String, String> found = new HashMap<>();
    String cursor = "0";
    do {
      List<?> page = (List<?>) call("SCAN", cursor, "MATCH", prefix + "*", "COUNT", BATCH_KEYS);
      List<String> keys = texts(page.get(1));
      List<String> values = keys.isEmpty() ? keys : view(keys);
      for (int i = 0; i < keys.size(); i++) {
        found.put(keys.get(i), values.get(i));
      }
      cursor = text(page.get(0));
    } while (!cursor.equals("0"));
    return found;
  }

  @Override
  public void transact(List<String> keys) throws IOException {
    List<String> values = texts(pipeline(List.of(List.of("WATCH", keys), List.of("MGET", keys))));
    List<List<?>> sets = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      sets.add(List.of("SET", keys.get(i), Store.changed(values.get(i))));
    }
    multi(sets.stream());
  }

  @Override
  public List<String> view(List<String> keys) throws IOException {
    return texts(call("MGET", keys));
  }

  @Override
  public void putExpiring(Map<String, String> entries) throws IOException {
    multi(entries.entrySet().stream().map(put -> List.of("SET", put, "EX", TTL.toSeconds())));
  }

  @Override
  public Closeable lock(String key) throws IOException {
    call("SET", key, "held", "NX", "EX", TTL.toSeconds());
    return () -> call("EVAL", UNLOCK, 1, key, "held");
  }

  @Override
  public List<Long> increment(List<String> keys, long delta) throws IOException {
    Object sums = multi(keys.stream().map(key -> List.of("INCRBY", key, delta)));
    return texts(sums).stream().map(Long::valueOf).toList();
  }

  String hashGet(String key, String field) throws IOException {
    return text(call("HGET", key, field));
  }

  void hashSet(String key, Map<String, String> fields) throws IOException {
    call("HSET", key, fields);
  }

  /** Does what {@link #transact} does, in the server. */
  void script(List<String> keys) throws IOException {
    call("EVAL", CHANGE, keys.size(), keys);
  }

  @Override
  public long backUp(Path directory) throws IOException {
    Object own = pipeline(List.of(List.of("SAVE"), List.of("CONFIG", "GET", "dir")));
    return Files.size(Path.of(texts(own).get(1), "dump.rdb"));
  }

  @Override
  public long secondsLeft(String key) throws IOException {
    return Long.parseLong(text(call("TTL", key)));
  }

  @Override
  public void deletePrefix(String prefix) throws IOException {
    call("DEL", prefix, texts(call("KEYS", prefix + "*")));
  }

  @CanIgnoreReturnValue
  private Object call(Object... words) throws IOException {
    return pipeline(List.of(List.of(words)));
  }

  @CanIgnoreReturnValue
  private Object multi(Stream<List<?>> commands) throws IOException {
    List<List<?>> all = new ArrayList<>(List.of(List.of("MULTI")));
    commands.forEach(all::add);
    all.add(List.of("EXEC"));
    return pipeline(all);
  }

  /** Sends all commands at once, and returns the last reply. */
  private Object pipeline(List<List<?>> commands) throws IOException {
    for (List<?> command : commands) {
      connection.send(words(command).map(word -> word.getBytes(US_ASCII)).toList());
    }
    connection.flush();
    List<Object> replies = connection.receive(commands.size());
    for (Object reply : replies) {
      if (reply instanceof RespConnection.Refusal refusal) {
        throw new IOException(refusal.message());
      }
    }
    return replies.getLast();
  }

  /** A list, a map and an entry stand for their parts. */
  private static Stream<String> words(Object some) {
    if (some instanceof Map.Entry<?, ?> entry) {
      return words(List.of(entry.getKey(), entry.getValue()));
    } else if (some instanceof Map<?, ?> map) {
      return map.entrySet().stream().flatMap(RespStore::words);
    }
    return some instanceof List<?> many
        ? many.stream().flatMap(RespStore::words)
        : Stream.of(some.toString());
  }

  private static String text(Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, US_ASCII) : reply.toString();
  }

  private static List<String> texts(Object reply) {
    return ((List<?>) reply).stream().map(RespStore::text).toList();
  }
}
