package pawl.spring;

import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aop.SpringProxy;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import pawl.Actor;

/** Makes actors as Spring makes beans, and tells Pawl which of their fields hold beans. Those are never state. */
record ActorFactory(ConfigurableListableBeanFactory beans) implements Actor.Factory {
  @Override
  public Actor make(Class<? extends Actor> type) {
    return beans.createBean(type);
  }

  /** Spring also injects the beans of a type as a collection, a map or an Optional, and a repository or an EntityManager as a proxy. */
  @Override
  public boolean isService(Object value) {
    if (value instanceof Optional<?> optional) return optional.filter(this::isService).isPresent();
    if (value instanceof Map<?, ?> map && isService(map.values())) return true;
    if (value instanceof Collection<?> all && !all.isEmpty() && all.stream().allMatch(item -> item != null && isService(item))) return true;
    if (value instanceof String || value instanceof Number || value instanceof Boolean || value instanceof Enum) return false; // a constant may be the same object
    if (value instanceof Proxy || value instanceof SpringProxy || value instanceof ObjectFactory || value instanceof BeanFactory) return true; // no bean has their classes
    return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, value.getClass()))
        .anyMatch(name -> beans.isSingleton(name) && beans.getBean(name) == value);
  }
}
