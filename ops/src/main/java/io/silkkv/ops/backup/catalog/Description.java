package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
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
 * backup = {format: 1 or 2, id, taken: ISO-8601, cluster, [founding], featureLevel, access: hex,
 *           [spacingMillis], shards: [shard]}   founding: as cluster, when absent
 *        | {format: 2, secret: id, encrypted: base64}     of the first form; see {@link Keyring}
 * shard  = {id, start: hex, end: hex, sequence, [clock], node, files: [{name, bytes, sha256}]}
 * </pre>
 *
 * Format 2 is for encrypted backups and the bases of restore points. Releases up to 0.3.0 cannot
 * read it, and so prune nothing in its destination. Later formats keep the first line, so that
 * damage is never taken for a newer format.
 */
final class Description {
  private static final int MAX_BYTES = 32 << 20;

  /** Allows for encryption and base64. */
  static final int MAX_STORED_BYTES = MAX_BYTES / 2 * 3;

  private static final int FIRST_FORMAT = 1;
  private static final int FORMAT = 2;
  private static final int SEAL_BYTES = seal(new byte[0]).length;

  private Description() {}

  /**
   * @param isBase whether restore points will build on it
   */
  static byte[] encode(Backup backup, boolean isBase, Encryption encryption) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("format", isBase ? FORMAT : FIRST_FORMAT);
    json.addProperty("id", backup.id());
    json.addProperty("taken", backup.taken().toString());
    json.addProperty("cluster", backup.clusterId());
    if (!backup.incarnationId().equals(backup.clusterId())) {
      json.addProperty("founding", backup.incarnationId());
    }
    json.addProperty("featureLevel", backup.featureLevel());
    json.addProperty("access", hex(backup.access()));
    if (!backup.spacing().isZero()) {
      json.addProperty("spacingMillis", backup.spacing().toMillis());
    }
    json.add("shards", array(backup.shards(), Description::writeShard));
    byte[] plain = sealed(json);
    if (plain.length > MAX_BYTES) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          backup.files().size() + " files are too many for a backup; raise target-file-bytes");
    }
    if (encryption.secretIds().isEmpty()) {
      return plain;
    }
    JsonObject outer = new JsonObject();
    outer.addProperty("format", FORMAT);
    outer.addProperty("secret", encryption.secretIds().get(0));
    byte[] encrypted =
        encryption.encrypt(
            BackupCatalog.descriptionPath(backup.id()), json.toString().getBytes(UTF_8));
    outer.addProperty("encrypted", Base64.getEncoder().encodeToString(encrypted));
    return sealed(outer);
  }

  private static byte[] sealed(JsonObject json) {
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
  static Backup decode(String name, String id, byte[] file, Encryption encryption)
      throws IOException {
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
      if (json.get("format").getAsInt() > FORMAT) {
        throw new DamagedException(
            name + " has format " + json.get("format") + ", which needs a newer release");
      }
      json = decrypt(name, id, json, encryption);
      if (!json.get("id").getAsString().equals(id)) {
        throw new DamagedException(name + " describes another backup, " + json.get("id"));
      }
      return new Backup(
          id,
          Instant.parse(json.get("taken").getAsString()),
          json.get("cluster").getAsString(),
          json.get(json.has("founding") ? "founding" : "cluster").getAsString(),
          json.get("featureLevel").getAsInt(),
          list(json.get("shards"), Description::readShard),
          bytes(json.get("access")),
          Duration.ofMillis(json.has("spacingMillis") ? json.get("spacingMillis").getAsLong() : 0));
    } catch (OpsException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new DamagedException(name + " is malformed: " + e.getMessage());
    }
  }

  private static JsonObject decrypt(String name, String id, JsonObject json, Encryption encryption)
      throws IOException {
    if (!json.has("secret")) {
      if (!encryption.secretIds().isEmpty()) {
        throw new DamagedException(
            name + " is not encrypted, so anyone may have written it, such as release 0.3.0");
      }
      return json;
    }
    String secret = json.get("secret").getAsString();
    if (!encryption.secretIds().contains(secret)) {
      throw new OpsException(
          ExitCode.DENIED,
          name
              + " is encrypted; it needs backups/"
              + secret
              + "_*.key, and that key in --encryption-key-file");
    }
    var stored =
        new ByteArrayInputStream(Base64.getDecoder().decode(json.get("encrypted").getAsString()));
    try (InputStream in = encryption.decrypting(BackupCatalog.descriptionPath(id), stored)) {
      return JsonParser.parseString(new String(in.readAllBytes(), UTF_8)).getAsJsonObject();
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
