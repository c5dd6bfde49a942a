package io.silkkv.ops.backup.store;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Objects in an S3 bucket. Each is spooled to a local file and sent in one PUT, so it can be
 * repeated and a killed upload leaves nothing in the bucket.
 */
public final class S3Store implements ObjectStore {
  /** S3's limit for one PUT. */
  private static final long MAX_OBJECT_BYTES = 5L << 30;

  /**
   * The SDK's second attempt corrects a signature for a wrong clock. {@link StoreRetries} does the
   * rest.
   */
  private static final int SDK_ATTEMPTS = 2;

  /** How long a connection may make no progress. */
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(30);

  /** Objects in these are listed as usual, but cannot be read. */
  private static final Set<ObjectStorageClass> ARCHIVES =
      EnumSet.of(ObjectStorageClass.GLACIER, ObjectStorageClass.DEEP_ARCHIVE);

  /** These come with the status of a bad request, but the same request may succeed next time. */
  private static final Pattern TRANSIENT =
      Pattern.compile(
          // An upload has stalled, was cut short, or was changed on its way.
          "RequestTimeout|IncompleteBody|BadDigest|XAmzContentSHA256Mismatch"
              + "|SlowDown|.*Throttl.*|KMS\\.(KMSInternal|DependencyTimeout|KeyUnavailable).*");

  private final S3Location location;
  private final Path scratch;
  private final StoreRetries retries;
  private final StallLimit stalls = new StallLimit();
  private final WatchedHttpClient http;
  private final S3Client client;

  /**
   * @param environment without an access key in it, the SDK's default chain finds the credentials
   * @param scratch directory for uploads in progress
   * @throws OpsException when credentials or region are missing
   */
  public S3Store(
      S3Location location,
      Map<String, String> environment,
      Path scratch,
      LongSupplier nanoTime,
      StoreRetries retries) {
    this(location, environment, scratch, nanoTime, retries, IDLE_LIMIT);
  }

  S3Store(
      S3Location location,
      Map<String, String> environment,
      Path scratch,
      LongSupplier nanoTime,
      StoreRetries retries,
      Duration idleLimit) {
    this.location = location;
    this.scratch = scratch;
    this.retries = retries;
    this.http = new WatchedHttpClient(idleLimit, nanoTime, stalls);
    S3ClientBuilder builder =
        S3Client.builder()
            .credentialsProvider(S3Credentials.of(environment, stalls, idleLimit.multipliedBy(2)))
            .region(region(location))
            .defaultsMode(DefaultsMode.STANDARD)
            .httpClient(http)
            .overrideConfiguration(
                all -> all.retryStrategy(retry -> retry.maxAttempts(SDK_ATTEMPTS)))
            // Not every server knows chunked uploads and trailing checksums. Content-MD5 does their
            // job.
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    if (location.endpoint() != null) {
      builder.endpointOverride(location.endpoint()).forcePathStyle(true);
    }
    this.client = builder.build();
  }

  private static Region region(S3Location location) {
    try {
      return location.region() == null
          ? new DefaultAwsRegionProviderChain().getRegion()
          : Region.of(location.region());
    } catch (SdkException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "no region for " + location + "; give --s3-region or --s3-endpoint",
          e);
    }
  }

  @Override
  public Draft draft() throws IOException {
    return new Spool();
  }

  @Override
  public InputStream open(String path) throws IOException {
    ResponseInputStream<GetObjectResponse> whole = retries.call(() -> get(path, get -> {}));
    return new ResumingStream(
        path,
        whole,
        Objects.requireNonNullElse(whole.response().contentLength(), ResumingStream.UNKNOWN_LENGTH),
        // Two uploads of one encrypted file differ.
        offset ->
            get(path, get -> get.range("bytes=" + offset + "-").ifMatch(whole.response().eTag())),
        retries);
  }

  private ResponseInputStream<GetObjectResponse> get(
      String path, Consumer<GetObjectRequest.Builder> part) throws IOException {
    return once(
        path,
        () -> client.getObject(get -> part.accept(get.bucket(location.bucket()).key(key(path)))));
  }

  @Override
  public void scan(String folder, List<Range> ranges, Sink<Item> sink) throws IOException {
    for (Range range : ranges) {
      scan(folder, range, sink);
    }
  }

  /** S3 lists in the order of the names. */
  private void scan(String folder, Range range, Sink<Item> sink) throws IOException {
    String prefix = key(folder + "/");
    String first = range.first();
    int shared = 0;
    while (shared < first.length() && range.last().startsWith(first.substring(0, shared + 1))) {
      shared++;
    }
    var request = ListObjectsV2Request.builder().bucket(location.bucket()).delimiter("/");
    request.prefix(prefix + first.substring(0, shared));
    if (shared + 1 < first.length()) {
      request.startAfter(prefix + first.substring(0, first.length() - 1));
    }
    while (true) {
      ListObjectsV2Response page = send(folder, () -> client.listObjectsV2(request.build()));
      String name = first;
      for (S3Object each : page.contents()) {
        name = each.key().substring(prefix.length());
        if (name.compareTo(first) >= 0 && name.compareTo(range.last()) <= 0) {
          sink.accept(
              new Item(
                  name, each.size(), each.lastModified(), ARCHIVES.contains(each.storageClass())));
        }
      }
      String next = Objects.toString(page.nextContinuationToken(), "");
      if (next.isEmpty() || (!page.contents().isEmpty() && name.compareTo(range.last()) >= 0)) {
        return;
      }
      request.continuationToken(next);
    }
  }

  @Override
  public void delete(String path) throws IOException {
    send(
        path, () -> client.deleteObject(delete -> delete.bucket(location.bucket()).key(key(path))));
  }

  @Override
  public void deleteDrafts(Instant before) {}

  private String key(String path) {
    return location.prefix() + path;
  }

  private <T> T send(String path, Supplier<T> request) throws IOException {
    return retries.call(() -> once(path, request));
  }

  private <T> T once(String path, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (SdkException e) {
      throw explain(path, e);
    } catch (UncheckedIOException e) {
      throw new OutageException(server() + ": " + e.getMessage(), e);
    }
  }

  private String server() {
    return Objects.toString(location.endpoint(), "S3");
  }

  private IOException explain(String path, SdkException failure) {
    if (failure instanceof NoSuchKeyException) {
      return new NoSuchFileException(path);
    }
    if (failure instanceof NoSuchBucketException) {
      return new FileSystemException(
          path, null, "bucket " + location.bucket() + " does not exist; create it first");
    }
    if (!(failure instanceof S3Exception answer)) {
      return new OutageException(server() + ": " + failure.rawMessage(), failure);
    }
    String code = Objects.toString(answer.awsErrorDetails().errorCode(), "");
    String said = (server() + " answers " + answer.statusCode() + " " + code).strip();
    if (TRANSIENT.matcher(code).matches()) {
      return new OutageException(said, failure);
    }
    if (code.equals("InvalidObjectState")) {
      return new FileSystemException(
          path, null, said + "; " + path + " is archived: thaw the objects under files/ first");
    }
    if (code.equals("ExpiredToken") || code.equals("TokenRefreshRequired")) {
      return new FileSystemException(
          path, null, said + "; exported credentials are not renewed, but those of a profile are");
    }
    if (code.startsWith("KMS.") && answer.statusCode() < 500) {
      return new FileSystemException(path, null, said + "; check the KMS key and its policy");
    }
    if (code.equals("RequestTimeTooSkewed")) {
      return new FileSystemException(path, null, said + "; correct this machine's clock");
    }
    return switch (answer.statusCode()) {
      case 401, 403 ->
          new FileSystemException(
              path, null, said + "; check the credentials and their permissions");
      case 301, 400, 404 ->
          new FileSystemException(
              path, null, said + "; check the bucket, --s3-region and --s3-endpoint");
      case 412 ->
          new IOException(path + " was replaced during its download; run the command again");
      default -> new OutageException(said, failure);
    };
  }

  @Override
  public void close() {
    client.close();
    http.close();
    stalls.close();
  }

  @Override
  public String toString() {
    return location.toString();
  }

  private final class Spool implements Draft {
    private final FileChannel file;

    Spool() throws IOException {
      // Unlinked at once, so a kill leaves no file.
      file =
          FileChannel.open(
              Files.createTempFile(scratch, "silkkv-upload", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      try {
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
      } catch (IOException e) {
        throw new IOException("temporary file in " + scratch + ": " + UserFiles.reason(e), e);
      }
    }

    @Override
    public void publish(String path) throws IOException {
      if (file.size() > MAX_OBJECT_BYTES) {
        throw new FileSystemException(
            path, null, "a file exceeds S3's limit of 5 GiB; back up to a directory");
      }
      String md5 = Md5Utils.md5AsBase64(fromStart());
      RequestBody body =
          RequestBody.fromContentProvider(this::fromStart, file.size(), "application/octet-stream");
      var put = PutObjectRequest.builder().bucket(location.bucket()).key(key(path)).contentMD5(md5);
      if (location.kmsKey() != null) {
        put.serverSideEncryption(ServerSideEncryption.AWS_KMS).ssekmsKeyId(location.kmsKey());
      }
      send(path, () -> client.putObject(put.build(), body));
    }

    /** Has its own position and leaves the file open: the SDK reads it to sign and to retry. */
    private InputStream fromStart() {
      return new InputStream() {
        private long offset;

        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int from, int count) throws IOException {
          int read = file.read(ByteBuffer.wrap(target, from, count), offset);
          offset += Math.max(0, read);
          return read;
        }
      };
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
