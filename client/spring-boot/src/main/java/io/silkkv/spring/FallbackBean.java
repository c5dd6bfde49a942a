package io.silkkv.spring;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Adds a lock bean after all configurations, if none of them has one of its type. No order among
 * auto-configurations can do that, because another may ask for the last place too.
 */
final class FallbackBean implements BeanFactoryPostProcessor, PriorityOrdered {
  private static final Log LOG = LogFactory.getLog(FallbackBean.class);
  private static final String PREFERRED = "silkkv.locks.preferred";

  private final Class<?> type;
  private final Class<?> factory;
  private final String name;

  /**
   * Whether a bean is added in the order of auto-configurations instead: the application prefers
   * it, or another's {@code @ConditionalOnBean} must see it and nobody offers a rival.
   */
  static final class NeededEarly implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata method) {
      if (context.getEnvironment().getProperty(PREFERRED, Boolean.class, false)) {
        return true;
      }
      Class<?> type =
          method.getAnnotations().get(ConditionalOnMissingBean.class).getClassArray("value")[0];
      DeclaredBeans others = new DeclaredBeans(Objects.requireNonNull(context.getBeanFactory()));
      return !others.dependingOn(type).isEmpty() && !others.offer(type);
    }
  }

  /**
   * @param name of the bean, and of the factory's static method that makes it
   */
  FallbackBean(Class<?> type, Class<?> factory, String name) {
    this.type = type;
    this.factory = factory;
    this.name = name;
  }

  /** First, so that other post-processors see the bean. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (beans.containsBean(name)) {
      return;
    }
    List<String> rivals =
        Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false))
            .filter(rival -> isInjectedByType(beans, rival))
            .toList();
    if (!rivals.isEmpty()) {
      LOG.info("SilkKV adds no " + type.getSimpleName() + ": the application has " + rivals + ".");
      return;
    }
    RootBeanDefinition bean = new RootBeanDefinition(factory);
    bean.setUniqueFactoryMethodName(name);
    bean.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
    ((BeanDefinitionRegistry) beans).registerBeanDefinition(name, bean);
    List<String> missed = new DeclaredBeans(beans).dependingOn(type);
    if (!missed.isEmpty()) {
      LOG.warn(
          String.format(
              Locale.ROOT,
              "The conditions of %s did not see %s, which waited for another starter's %s;"
                  + " set %s=true.",
              missed,
              name,
              type.getSimpleName(),
              PREFERRED));
    }
  }

  /** As for {@code @ConditionalOnMissingBean}, a bean that needs a qualifier does not count. */
  private static boolean isInjectedByType(ConfigurableListableBeanFactory beans, String name) {
    return !beans.containsBeanDefinition(name)
        || !(beans.getBeanDefinition(name) instanceof AbstractBeanDefinition bean)
        || (bean.isAutowireCandidate() && bean.isDefaultCandidate());
  }
}
