package dev.mainstay.client.spring;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/// Names our driver wherever Spring Boot has a `jdbc:mainstay:` URL and no `driver-class-name`.
/// Spring Boot looks a URL up in a fixed list of drivers, and would refuse to start.
///
/// This class changes the beans that the properties are bound to. The environment would not do: a
/// test adds its URL after the initializers have run, and a second data source has its own prefix.
public final class DriverInitializer
        implements ApplicationContextInitializer<ConfigurableApplicationContext>,
                BeanPostProcessor {

    /// Spring Boot 3 and 4 have these classes in different packages.
    private static final Set<String> PROPERTIES =
            Set.of("DataSourceProperties", "FlywayProperties", "LiquibaseProperties");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(beans -> beans.addBeanPostProcessor(this));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (holdsJdbcUrl(bean.getClass())) {
            var properties = PropertyAccessorFactory.forBeanPropertyAccess(bean);
            if (properties.getPropertyValue("url") instanceof String url
                    && url.startsWith("jdbc:mainstay:")
                    && !(properties.getPropertyValue("driverClassName") instanceof String driver
                            && !driver.isBlank())) {
                properties.setPropertyValue(
                        "driverClassName", "dev.mainstay.client.jdbc.MainstayDriver");
            }
        }
        return bean;
    }

    private static boolean holdsJdbcUrl(@Nullable Class<?> type) {
        return type != null
                && ((type.getName().startsWith("org.springframework.boot.")
                                && PROPERTIES.contains(type.getSimpleName()))
                        || holdsJdbcUrl(type.getSuperclass()));
    }
}
