package io.silkkv.spring;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.util.ClassUtils;

/**
 * The beans that other auto-configurations offer or depend on, whether or not their conditions
 * hold. It reads their class files, since Spring shows only those that it has already processed.
 */
final class DeclaredBeans {
  private final @Nullable ClassLoader loader;
  private final MetadataReaderFactory files;
  private final Set<String> visited = new HashSet<>();
  private final List<AnnotationMetadata> classes = new ArrayList<>();
  private final List<MethodMetadata> methods = new ArrayList<>();

  DeclaredBeans(ConfigurableListableBeanFactory beans) {
    loader = beans.getBeanClassLoader();
    files = new CachingMetadataReaderFactory(loader);
    ImportCandidates.load(AutoConfiguration.class, loader).forEach(this::visit);
    // Tests register auto-configurations directly.
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean
          && bean.getMetadata().hasAnnotation(AutoConfiguration.class.getName())) {
        visit(bean.getMetadata().getClassName());
      }
    }
  }

  /** Whether a bean method returns that type. */
  boolean offer(Class<?> type) {
    return methods.stream().anyMatch(method -> isA(type, method.getReturnTypeName()));
  }

  /** The classes and methods that apply only if there is a bean of that type. */
  List<String> dependingOn(Class<?> type) {
    return Stream.concat(
            classes.stream().filter(each -> needs(each, type)).map(each -> each.getClassName()),
            methods.stream()
                .filter(each -> needs(each, type))
                .map(each -> each.getDeclaringClassName() + "." + each.getMethodName()))
        .toList();
  }

  private void visit(@Nullable String name) {
    // Spring Boot's own are most of all, and have no locks.
    if (name == null
        || Stream.of("java.", "org.springframework.boot.", "io.silkkv.spring.SilkKv")
            .anyMatch(name::startsWith)
        || !visited.add(name)) {
      return;
    }
    try {
      AnnotationMetadata type = files.getMetadataReader(name).getAnnotationMetadata();
      classes.add(type);
      methods.addAll(type.getAnnotatedMethods(Bean.class.getName()));
      visit(type.getSuperClassName());
      Stream.of(type.getMemberClassNames()).forEach(this::visit);
      typesIn(type, Import.class).forEach(this::visit);
    } catch (IOException absent) {
      // It belongs to an optional library, so it declares nothing here.
    }
  }

  private boolean needs(AnnotatedTypeMetadata declaration, Class<?> type) {
    return Stream.of(ConditionalOnBean.class, ConditionalOnSingleCandidate.class)
        .flatMap(condition -> typesIn(declaration, condition))
        .anyMatch(name -> isA(type, name));
  }

  private static Stream<String> typesIn(AnnotatedTypeMetadata declaration, Class<?> annotation) {
    return declaration.getAnnotations().stream(annotation.getName())
        .flatMap(each -> each.asMap(MergedAnnotation.Adapt.CLASS_TO_STRING).entrySet().stream())
        .filter(attribute -> Set.of("value", "type").contains(attribute.getKey()))
        .map(Map.Entry::getValue)
        .flatMap(
            value -> value instanceof String[] all ? Stream.of(all) : Stream.of(value.toString()));
  }

  private boolean isA(Class<?> type, String name) {
    try {
      return type.isAssignableFrom(ClassUtils.forName(name, loader));
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }
}
