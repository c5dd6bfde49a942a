package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A {@link Backup} as JSON.
 *
 * <pre>
 * file   = '{"sha256":"' hash '",' LF rest     hash: of the bytes of rest
 * rest   = '"backup":' backup '}' LF
 * backup = {format: 1, id, taken: ISO-8601, cluster, [founding], featureLevel, access: hex,
 *           shards: [shard]}                    founding: as cluster, when absent
 * shard  = {id, start: hex, end: hex, sequence, [clock], node, files: [{name, bytes, sha256}]}
 * </pre>
 *
 * Later formats keep the first line, so that damage is never taken for a newer format.
 */
final class Description {
  static final int MAX_BYTES = 32 << 20;

  private static final int FORMAT = 1;
  private static final int SEAL_BYTES = seal(new byte[0]).length;

  private Description() {}

  static byte[] encode(Backup backup) {
    JsonObject json = new JsonObject();
    json.addProperty("format", FORMAT);
    json.addProperty("id", backup.id());
    json.addProperty("taken", backup.taken().toString());
    json.addProperty("cluster", backup.clusterId());
    if (!backup.foundingId().equals(backup.clusterId())) {
      json.addProperty("founding", backup.foundingId());
    }
    json.addProperty("featureLevel", backup.featureLevel());
    json.addProperty("access", hex(backup.access()));
    json.add("shards", array(backup.shards(), Description::writeShard));
    byte[] rest = ("\"backup\":" + json + "}\n").getBytes(UTF_8);
    return ByteBuffer.allocate(SEAL_BYTES + rest.length).put(seal(rest)).put(rest).array();
  }

  private static void writeShard(Backup.Shard shard, JsonObject json) {
    json.addProperty("id", shard.id());
    json.addProperty("start", hex(shard.start()));
    json.addProperty("end", hex(shard.end()));
    json.addProperty("sequence", shard.sequence());
    if (shard.clockMillis() != 0) {
      json.addProperty("clock", shard.clockMillis());
    }
    json.addProperty("node", shard.nodeId());
    json.add("files", array(shard.files(), Description::writeFile));
  }

  private static void writeFile(Backup.File file, JsonObject json) {
    json.addProperty("name", file.name());
    json.addProperty("bytes", file.bytes());
    json.addProperty("sha256", file.sha256());
  }

  /** Reads the description that messages call {@code name}. */
  static Backup decode(String name, byte[] file) throws DamagedException {
    if (file.length < SEAL_BYTES
        || !Arrays.equals(
            Arrays.copyOf(file, SEAL_BYTES),
            seal(Arrays.copyOfRange(file, SEAL_BYTES, file.length)))) {
      throw new DamagedException(name + " has a wrong checksum");
    }
    try {
      JsonObject json =
          JsonParser.parseString(new String(file, UTF_8))
              .getAsJsonObject()
              .getAsJsonObject("backup");
      if (json.get("format").getAsInt() != FORMAT) {
        throw new DamagedException(
            name + " has format " + json.get("format") + ", which needs a newer release");
      }
      return new Backup(
          json.get("id").getAsString(),
          Instant.parse(json.get("taken").getAsString()),
          json.get("cluster").getAsString(),
          json.get(json.has("founding") ? "founding" : "cluster").getAsString(),
          json.get("featureLevel").getAsInt(),
          list(json.get("shards"), Description::readShard),
          bytes(json.get("access")));
    } catch (RuntimeException e) {
      throw new DamagedException(name + " is malformed: " + e.getMessage());
    }
  }

  private static Backup.Shard readShard(JsonObject json) {
    return new Backup.Shard(
        json.get("id").getAsLong(),
        bytes(json.get("start")),
        bytes(json.get("end")),
        json.get("sequence").getAsLong(),
        json.get("node").getAsString(),
        list(json.get("files"), Description::readFile),
        json.has("clock") ? json.get("clock").getAsLong() : 0);
  }

  private static Backup.File readFile(JsonObject json) {
    return new Backup.File(
        json.get("name").getAsString(),
        json.get("bytes").getAsLong(),
        json.get("sha256").getAsString());
  }

  private static byte[] seal(byte[] rest) {
    MessageDigest digest = Sha256.start();
    digest.update(rest);
    return ("{\"sha256\":\"" + Sha256.hex(digest) + "\",\n").getBytes(UTF_8);
  }

  private static <T> JsonArray array(List<T> values, BiConsumer<T, JsonObject> write) {
    JsonArray array = new JsonArray();
    for (T value : values) {
      JsonObject json = new JsonObject();
      write.accept(value, json);
      array.add(json);
    }
    return array;
  }

  private static <T> List<T> list(JsonElement array, Function<JsonObject, T> read) {
    return array.getAsJsonArray().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(read)
        .toList();
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  private static ByteString bytes(JsonElement hex) {
    return ByteString.fromHex(hex.getAsString());
  }
}
