package io.silkkv.ops;

import io.silkkv.ops.backup.catalog.Catalog;
import io.silkkv.ops.backup.store.Retries;
import io.silkkv.ops.backup.store.S3Location;
import io.silkkv.ops.backup.store.S3Store;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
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
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "For SST files in transit (default: TMPDIR, else /tmp).")
  private @Nullable Path temporary;

  /** The caller closes it. */
  Catalog open(Console console) {
    return open(console, Retries.USUAL_PATIENCE);
  }

  /** The same, with another limit on how long a request to S3 is repeated. */
  Catalog open(Console console, Duration patience) {
    String text = place.typed();
    if (text.isEmpty() || text.equals("-")) {
      throw new OpsException(ExitCode.BAD_INPUT, "give DEST: a directory, or s3://BUCKET/PATH");
    }
    if (URL.matcher(text).lookingAt()) {
      S3Location location = S3Location.parse(text, endpoint, region, console.environment());
      Retries retries =
          new Retries(
              patience,
              console.nanoClock(),
              notice -> {
                LoadWatch.clearLine(console);
                console.report(notice);
              });
      return new Catalog(
          new S3Store(
              location, console.environment(), scratch(console), console.nanoClock(), retries),
          InstantSource.system());
    }
    if (endpoint != null || region != null) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--s3-endpoint and --s3-region need s3://BUCKET/PATH, but '" + text + "' is a directory");
    }
    return Catalog.at(UserFiles.path(text));
  }

  Path scratch(Console console) {
    String usual = console.environment().getOrDefault("TMPDIR", "");
    Path directory =
        temporary != null
            ? temporary
            : UserFiles.path(usual.isEmpty() ? System.getProperty("java.io.tmpdir") : usual);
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
