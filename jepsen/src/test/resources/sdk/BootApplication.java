package example;

import jakarta.persistence.EntityManagerFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/// Starts the parts of Spring Boot that look at a JDBC URL, as an application's test does.
@SpringBootTest(
        properties = {
            "spring.flyway.locations=classpath:db/migration/{vendor}",
            "spring.flyway.baseline-on-migrate=true",
            "spring.flyway.baseline-version=0",
            "spring.liquibase.change-log=classpath:db/changelog/table.sql",
            "spring.batch.jdbc.initialize-schema=always"
        })
public class BootApplication {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Beans {}

    @DynamicPropertySource
    static void addUrl(DynamicPropertyRegistry properties) {
        properties.add("spring.datasource.url", () -> System.getProperty("url"));
    }

    public static void main(String[] arguments) {
        var context =
                new TestContextManager(BootApplication.class)
                        .getTestContext()
                        .getApplicationContext();
        var entities = context.getBean(EntityManagerFactory.class).createEntityManager();
        var query = "select count(*) from by_flyway, by_liquibase, batch_job_instance";
        System.out.println("rows: " + entities.createNativeQuery(query).getSingleResult());
    }
}
