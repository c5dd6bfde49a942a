package io.silkkv.ops.it;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.S3Location;
import io.silkkv.ops.backup.store.S3Store;
import io.silkkv.ops.backup.store.StoreRetries;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** SeaweedFS on loopback, with one bucket. It checks signatures. */
final class S3Server implements AutoCloseable {
  static final String BUCKET = "backups";

  private static final String KEY = "test-key";
  private static final String SECRET = "test-secret";

  private final Path dir;
  private final Process process;
  private final String endpoint;

  S3Server(Path dir) throws IOException {
    // The SDK's default chains would ask the cloud's metadata address.
    System.setProperty("aws.disableEc2Metadata", "true");
    this.dir = dir;
    Files.writeString(
        dir.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "KEY", "secretKey": "SECRET"}]}]}
        """
            .replace("KEY", KEY)
            .replace("SECRET", SECRET));
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-volume.max=100",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
    int port = TestPorts.inARow(8);
    endpoint = "http://127.0.0.1:" + port;
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + part + ".port=" + port++);
      command.add("-" + part + ".port.grpc=" + port++);
    }
    ProcessBuilder weed = new ProcessBuilder(command).directory(dir.toFile());
    isolate(weed);
    process = weed.redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile()).start();
    try {
      createBucket();
    } catch (RuntimeException e) {
      close();
      throw new IOException("weed did not start:\n" + Files.readString(dir.resolve("log")), e);
    }
  }

  private void createBucket() {
    try (S3Client client =
            S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(
                    StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET)))
                .build();
        ObjectStore store = store("ready")) {
      TestCluster.within(TestCluster.START_LIMIT)
          .failFast(() -> !process.isAlive())
          .untilAsserted(() -> {
            if (client.listBuckets().buckets().isEmpty()) {
              client.createBucket(create -> create.bucket(BUCKET));
            }
            store.put("probe/object", new byte[1 << 16]);
          });
    }
  }

  /** Leaves a process no credentials and no way to any other server. */
  void isolate(ProcessBuilder child) {
    Map<String, String> variables = child.environment();
    variables.keySet().removeIf(name -> name.matches("(?i)AWS_.*|.*_PROXY"));
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("AWS_ENDPOINT_URL", endpoint);
    variables.put("AWS_CONFIG_FILE", dir.resolve("absent").toString());
    variables.put("AWS_SHARED_CREDENTIALS_FILE", dir.resolve("absent").toString());
  }

  Map<String, String> environment() {
    return Map.of(
        "AWS_ENDPOINT_URL", endpoint, "AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET);
  }

  ObjectStore store(String path) {
    return new S3Store(
        S3Location.parse("s3://" + BUCKET + "/" + path, endpoint, null, Map.of()),
        environment(),
        dir,
        System::nanoTime,
        new StoreRetries(StoreRetries.DEFAULT_TIMEOUT, System::nanoTime, notice -> {}));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
