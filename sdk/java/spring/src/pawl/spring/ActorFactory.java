package pawl.spring;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import pawl.Actor;

/** Makes actors as Spring makes beans, and tells Pawl which of their fields hold beans. Those are never state. */
record ActorFactory(ConfigurableListableBeanFactory beans) implements Actor.Factory {
  @Override
  public Actor make(Class<? extends Actor> type) {
    return beans.createBean(type);
  }

  /** Spring also injects the beans of a type as a collection, a map or an Optional. */
  @Override
  public boolean isService(Object value) {
    if (value instanceof Optional<?> optional) return optional.filter(this::isService).isPresent();
    if (value instanceof Map<?, ?> map && isService(map.values())) return true;
    if (value instanceof Collection<?> all && !all.isEmpty() && all.stream().allMatch(item -> item != null && isService(item))) return true;
    if (value instanceof String || value instanceof Number || value instanceof Boolean || value instanceof Enum) return false; // a constant may be the same object
    return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, value.getClass()))
        .anyMatch(name -> beans.isSingleton(name) && beans.getBean(name) == value);
  }
}
