package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.prf.PredefinedPrfParameters;
import com.google.crypto.tink.prf.PrfConfig;
import com.google.crypto.tink.streamingaead.PredefinedStreamingAeadParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.security.GeneralSecurityException;
import java.util.UUID;

/**
 * A destination's <em>secret</em>: the random keys that encrypt the objects and name its files.
 * Thread-safe.
 *
 * <pre>
 * wrapped = {format: 1, streams: keyset, names: keyset}
 * keyset  = Tink's JSON, encrypted by a {@link BackupKey} with the secret's id as associated data
 * streams : AES-256-GCM-HKDF streaming AEAD, in segments of 4 KiB
 * names   : HMAC-SHA256
 * </pre>
 */
record DataKeys(String id, KeysetHandle streams, KeysetHandle names) {
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 40;
  private static final int TAG_BYTES = 16;
  private static final int SEGMENT_PAYLOAD_BYTES = 4096 - TAG_BYTES;

  static DataKeys generate() throws GeneralSecurityException {
    register();
    return new DataKeys(
        UUID.randomUUID().toString(),
        KeysetHandle.generateNew(
            PredefinedStreamingAeadParameters.AES256_GCM_HKDF_4KB, RegistryConfiguration.get()),
        KeysetHandle.generateNew(
            PredefinedPrfParameters.HMAC_SHA256_PRF, RegistryConfiguration.get()));
  }

  /** The size of an encrypted object. */
  static long storedBytes(long plainBytes) {
    long payload = HEADER_BYTES + plainBytes;
    return payload + TAG_BYTES * ((payload + SEGMENT_PAYLOAD_BYTES - 1) / SEGMENT_PAYLOAD_BYTES);
  }

  byte[] wrap(BackupKey key) throws GeneralSecurityException {
    JsonObject json = new JsonObject();
    json.addProperty("format", FORMAT);
    json.add("streams", wrap(streams, key));
    json.add("names", wrap(names, key));
    return (json + "\n").getBytes(UTF_8);
  }

  private JsonElement wrap(KeysetHandle keys, BackupKey key) throws GeneralSecurityException {
    return JsonParser.parseString(
        TinkJsonProtoKeysetFormat.serializeEncryptedKeyset(
            keys, key.cipher(), id.getBytes(UTF_8), RegistryConfiguration.get()));
  }

  static DataKeys unwrap(String id, byte[] wrapped, BackupKey key) throws GeneralSecurityException {
    register();
    try {
      JsonObject json = JsonParser.parseString(new String(wrapped, UTF_8)).getAsJsonObject();
      if (json.get("format").getAsInt() != FORMAT) {
        throw new GeneralSecurityException("its format needs a newer release");
      }
      return new DataKeys(
          id, keyset(id, json.get("streams"), key), keyset(id, json.get("names"), key));
    } catch (RuntimeException e) {
      throw new GeneralSecurityException("it is malformed", e);
    }
  }

  private static KeysetHandle keyset(String id, JsonElement wrapped, BackupKey key)
      throws GeneralSecurityException {
    return TinkJsonProtoKeysetFormat.parseEncryptedKeyset(
        wrapped.toString(), key.cipher(), id.getBytes(UTF_8), RegistryConfiguration.get());
  }

  private static void register() throws GeneralSecurityException {
    StreamingAeadConfig.register();
    PrfConfig.register();
  }
}
