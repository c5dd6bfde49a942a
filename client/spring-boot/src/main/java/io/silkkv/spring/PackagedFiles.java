package io.silkkv.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/**
 * Lets the starter's file properties name {@code classpath:} resources inside a jar. The client
 * reads files, so such a resource is copied to a temporary file that only this user can read.
 */
final class PackagedFiles extends AbstractBindHandler {
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("silkkv");

  private final ResourceLoader resources;

  PackagedFiles(BindHandler parent, ResourceLoader resources) {
    super(parent);
    this.resources = resources;
  }

  /** Spring's own conversion may succeed with a path that names no file. */
  @Override
  public @Nullable Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    Optional<Path> copy = copy(name, target, context);
    return super.onSuccess(name, target, context, copy.isPresent() ? copy.get() : result);
  }

  @Override
  public @Nullable Object onFailure(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
      throws Exception {
    Optional<Path> copy = copy(name, target, context);
    return copy.isPresent() ? copy.get() : super.onFailure(name, target, context, error);
  }

  private Optional<Path> copy(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context) {
    if (!PREFIX.isAncestorOf(name) || !Path.class.equals(target.getType().resolve())) {
      return Optional.empty();
    }
    return Optional.ofNullable(context.getBinder().bind(name.toString(), String.class).orElse(null))
        .filter(location -> location.startsWith(ResourceLoader.CLASSPATH_URL_PREFIX))
        .map(resources::getResource)
        .filter(resource -> resource.exists() && !resource.isFile())
        .map(PackagedFiles::extract);
  }

  private static Path extract(Resource resource) {
    try {
      Path file = Files.createTempFile("silkkv-", "-" + resource.getFilename());
      file.toFile().deleteOnExit();
      return Files.write(file, resource.getContentAsByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot copy " + resource + " to java.io.tmpdir; make it writable, or name a file", e);
    }
  }
}
