package io.silkkv.ops.promise;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What a program may rely on in the public classes of a package that applications import. */
final class JavaApi {

  private JavaApi() {}

  private static boolean isOffered(String className) {
    return className.startsWith("io.silkkv.") && !className.contains(".internal.");
  }

  static Stream<String> factsOf(String packageName) {
    return new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(packageName)
            .stream()
            .filter(type -> isOffered(type.getName()))
            .<Class<?>>map(JavaClass::reflect)
            .filter(JavaApi::isVisible)
            .flatMap(JavaApi::facts);
  }

  private static Stream<String> facts(Class<?> type) {
    List<String> facts = new ArrayList<>();
    facts.add(type.isInterface() ? "interface" : "class");
    Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
        .filter(parent -> !parent.equals(Object.class))
        .forEach(parent -> facts.add("is " + parent.getTypeName()));
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      // One line, so that one more abstract method changes it: that breaks whoever implements it.
      facts.add("is implemented by " + abstractMethods(type));
    }
    Stream.of(type.getConstructors()).map(Constructor::toGenericString).forEach(facts::add);
    Stream.of(type.getFields()).map(Field::toGenericString).forEach(facts::add);
    Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
        .filter(method -> !method.getName().matches("equals|hashCode|toString"))
        .map(Method::toGenericString)
        .forEach(facts::add);
    inherited(type).forEach(facts::add);
    return facts.stream()
        .map(fact -> type.getName() + ": " + fact.replace(type.getName() + ".", ""))
        .map(fact -> fact.replaceAll("\\b(public|final|abstract|default|synchronized) ", ""))
        .map(fact -> fact.replaceAll("io\\.silkkv\\.|java\\.lang\\.", ""));
  }

  /** A method that moves into an interface or an abstract class is still there for its callers. */
  private static Stream<String> inherited(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(method -> Modifier.isAbstract(method.getDeclaringClass().getModifiers()))
        .filter(method -> !Modifier.isAbstract(method.getModifiers()) && !method.isSynthetic())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !method.getName().matches("equals|hashCode|toString"))
        .filter(method -> isOffered(method.getDeclaringClass().getName()))
        .map(method ->
            method.toGenericString().replace(method.getDeclaringClass().getName() + ".", ""));
  }

  private static List<String> abstractMethods(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toList();
  }

  private static boolean isVisible(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isVisible(type.getEnclosingClass()));
  }
}
