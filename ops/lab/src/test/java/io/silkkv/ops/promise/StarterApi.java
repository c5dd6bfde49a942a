package io.silkkv.ops.promise;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.stream.Stream;

/** The Spring Boot starter's types and properties. Without Spring, its classes cannot be loaded. */
final class StarterApi {
  private StarterApi() {}

  static Stream<String> facts() throws IOException {
    return Stream.concat(types(), properties());
  }

  private static Stream<String> types() {
    return new ClassFileImporter()
        .importPackages("io.silkkv.spring").stream()
            .filter(StarterApi::isPublic)
            .flatMap(type ->
                Stream.concat(
                    Stream.of(type.getName()),
                    type.getMethods().stream()
                        .filter(StarterApi::isPublic)
                        .map(JavaMethod::getFullName)));
  }

  private static boolean isPublic(HasModifiers member) {
    return member.getModifiers().contains(JavaModifier.PUBLIC);
  }

  /** As IDEs know them. */
  private static Stream<String> properties() throws IOException {
    try (InputStream json =
        StarterApi.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
      return JsonParser.parseReader(new InputStreamReader(json, UTF_8))
          .getAsJsonObject()
          .getAsJsonArray("properties")
          .asList()
          .stream()
          .map(JsonElement::getAsJsonObject)
          .filter(property -> property.has("description"))
          .map(property ->
              property.get("name").getAsString() + ": " + property.get("type").getAsString());
    }
  }
}
