package io.spillway.appliance.wiring;

import java.util.ArrayList;
import java.util.List;

import io.micronaut.context.ApplicationContextBuilder;
import io.micronaut.context.ApplicationContextConfiguration;
import io.micronaut.context.DefaultApplicationContext;
import io.micronaut.inject.BeanDefinitionReference;

/** A context with only some of the appliance's factories. A test registers the other beans itself. */
@SuppressWarnings("overrides") // the superclass implements varargs methods with arrays
public final class PartialContext extends DefaultApplicationContext {
    private final List<Class<?>> factories;

    public PartialContext(ApplicationContextBuilder settings, List<Class<?>> factories) {
        super((ApplicationContextConfiguration) settings);
        this.factories = factories;
    }

    @Override
    @SuppressWarnings("rawtypes") // as Micronaut declares it
    protected List<BeanDefinitionReference> resolveBeanDefinitionReferences() {
        return new ArrayList<>(super.resolveBeanDefinitionReferences().stream()
                .filter(bean -> includes(bean.getBeanDefinitionName())).toList());
    }

    private boolean includes(String definition) {
        return !definition.startsWith(getClass().getPackageName())
                || factories.stream().anyMatch(factory -> definition.contains("$" + factory.getSimpleName() + "$"));
    }
}
