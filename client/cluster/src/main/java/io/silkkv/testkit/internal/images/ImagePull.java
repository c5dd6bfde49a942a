package io.silkkv.testkit.internal.images;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.PullResponseItem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.RegistryAuthLocator;

/**
 * The beginning of a pull, which shows whether a registry has an image. It goes on in the engine,
 * where the pull of Testcontainers joins it. Thread-safe.
 */
final class ImagePull extends ResultCallback.Adapter<PullResponseItem> {
  private final CompletableFuture<Optional<String>> failure = new CompletableFuture<>();

  /**
   * Completes with the reason why the image cannot be had. Empty if the engine has it, or has begun
   * to pull it.
   *
   * @param timeout for the registry's first answer
   */
  static CompletableFuture<Optional<String>> ifMissing(
      DockerClient engine, DockerImageName image, Duration timeout) {
    try {
      var _ = engine.inspectImageCmd(image.asCanonicalNameString()).exec();
      return CompletableFuture.completedFuture(Optional.empty());
    } catch (NotFoundException missing) {
      return engine
          .pullImageCmd(image.getUnversionedPart())
          .withTag(image.getVersionPart())
          .withAuthConfig(RegistryAuthLocator.instance().lookupAuthConfig(image, new AuthConfig()))
          .exec(new ImagePull())
          .failure
          .completeOnTimeout(
              Optional.of("no registry answers within " + timeout.toSeconds() + " s"),
              timeout.toMillis(),
              TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void onNext(PullResponseItem progress) {
    failure.complete(
        Optional.ofNullable(progress.getErrorDetail())
            .map(error -> String.valueOf(error.getMessage())));
  }

  @Override
  public void onError(Throwable error) {
    failure.complete(Optional.of(String.valueOf(error.getMessage()).strip()));
    super.onComplete();
  }

  @Override
  public void onComplete() {
    failure.complete(Optional.empty());
    super.onComplete();
  }
}
