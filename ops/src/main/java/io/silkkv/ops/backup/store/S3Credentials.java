package io.silkkv.ops.backup.store;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Credentials whose lookup has a time limit. The SDK would wait for a profile's {@code
 * credential_process} for ever, also when it renews them during a transfer.
 */
final class S3Credentials implements AwsCredentialsProvider {
  private final AwsCredentialsProvider source;
  private final StallLimit stalls;
  private final Duration limit;

  private S3Credentials(AwsCredentialsProvider source, StallLimit stalls, Duration limit) {
    this.source = source;
    this.stalls = stalls;
    this.limit = limit;
  }

  /** The access key of the environment, or else what the SDK's default chain finds. */
  static AwsCredentialsProvider of(
      Map<String, String> environment, StallLimit stalls, Duration limit) {
    String id = environment.getOrDefault("AWS_ACCESS_KEY_ID", "").strip();
    String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip();
    String token = environment.getOrDefault("AWS_SESSION_TOKEN", "").strip();
    if (id.isEmpty() || secret.isEmpty()) {
      return from(DefaultCredentialsProvider.builder().build(), stalls, limit);
    }
    return StaticCredentialsProvider.create(
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token));
  }

  /**
   * Looks them up once.
   *
   * @throws OpsException when that fails
   */
  static S3Credentials from(AwsCredentialsProvider source, StallLimit stalls, Duration limit) {
    S3Credentials credentials = new S3Credentials(source, stalls, limit);
    try {
      var _ = credentials.resolveCredentials();
      return credentials;
    } catch (SdkException e) {
      throw e.getCause() instanceof TimeoutException
          ? new OpsException(ExitCode.UNAVAILABLE, e.rawMessage(), e)
          : new OpsException(
              ExitCode.BAD_INPUT,
              "no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE",
              e);
    }
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return stalls.call(source::resolveCredentials, limit);
    } catch (TimeoutException e) {
      throw SdkClientException.create(
          "the lookup of S3 credentials did not end within "
              + limit.toSeconds()
              + " s; check the profile's credential_process, or the service that issues them",
          e);
    } catch (IOException e) {
      throw SdkClientException.create("the lookup of S3 credentials failed: " + e.getMessage(), e);
    }
  }
}
