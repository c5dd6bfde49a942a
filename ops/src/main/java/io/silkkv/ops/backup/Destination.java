package io.silkkv.ops.backup;

import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupKey;
import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.S3Location;
import io.silkkv.ops.backup.store.S3Store;
import io.silkkv.ops.backup.store.StoreRetries;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Arguments of every command that reads or writes backups. */
final class Destination {
  private static final Pattern URL = Pattern.compile("(?i)s3:|[a-z][a-z0-9+]*://");

  /** Optional for the parser, because {@code backup} also has subcommands. */
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "DEST",
      description = "Where the backups are: a directory, or s3://BUCKET/PATH.")
  private DataArgument place = new DataArgument("");

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description = "The S3 server (default: AWS_ENDPOINT_URL, else Amazon's).")
  private @Nullable String endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description = "The bucket's region (default: AWS_REGION).")
  private @Nullable String region;

  @Option(
      names = "--s3-kms-key",
      paramLabel = "ID",
      description = "Have S3 encrypt uploads with this KMS key (default: as the bucket says).")
  private @Nullable String kmsKey;

  @Option(
      names = "--encryption-key-file",
      paramLabel = "FILE",
      description =
          "The key of an encrypted DEST, from 'silkkv backup key create'. Given with the first backup, it makes DEST encrypted.")
  private @Nullable Path keyFile;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "For SST files in transit (default: TMPDIR, else /tmp).")
  private @Nullable Path temporary;

  /** The caller closes it. */
  BackupCatalog open(Console console) {
    return open(console, StoreRetries.DEFAULT_TIMEOUT);
  }

  /** Like {@link #open}, with another limit on how long a request to S3 is retried. */
  BackupCatalog open(Console console, Duration timeout) {
    BackupKey key = keyFile == null ? null : BackupKey.read(keyFile);
    return new BackupCatalog(
        store(console, timeout),
        CommandRuntime.of(InstantSource.system(), console.nanoClock()),
        key);
  }

  private ObjectStore store(Console console, Duration timeout) {
    String text = place.typed();
    if (text.isEmpty() || text.equals("-")) {
      throw new OpsException(ExitCode.BAD_INPUT, "give DEST: a directory, or s3://BUCKET/PATH");
    }
    if (URL.matcher(text).lookingAt()) {
      S3Location location =
          S3Location.parse(text, endpoint, region, console.environment()).withKmsKey(kmsKey);
      StoreRetries retries =
          new StoreRetries(
              timeout,
              console.nanoClock(),
              notice -> {
                console.clearLine();
                console.report(notice);
              });
      return new S3Store(
          location, console.environment(), scratch(console), console.nanoClock(), retries);
    }
    if (endpoint != null || region != null || kmsKey != null) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--s3-kms-key, --s3-endpoint and --s3-region need s3://BUCKET/PATH, but '"
              + text
              + "' is a directory");
    }
    return new DirectoryStore(UserFiles.path(text));
  }

  /** The canonical form of the destination. Follows no link, which may lead onto the share. */
  String place(Console console) {
    String text = place.typed();
    if (!URL.matcher(text).lookingAt()) {
      return UserFiles.path(text).toAbsolutePath().normalize().toString();
    }
    return S3Location.parse(text, endpoint, region, console.environment()).toString();
  }

  Path scratch(Console console) {
    Path directory = temporary != null ? temporary : console.temporaryDirectory();
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new OpsException(
          ExitCode.BAD_INPUT, directory + " is not a writable directory; name one with --temp-dir");
    }
    return directory;
  }

  @Override
  public String toString() {
    return ByteText.printable(place.typed());
  }
}
