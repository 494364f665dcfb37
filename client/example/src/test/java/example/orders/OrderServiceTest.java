package example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.junit.MainstayCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext
class OrderServiceTest {

    @RegisterExtension static final MainstayCluster CLUSTER = new MainstayCluster();

    @Autowired private OrderService service;

    @DynamicPropertySource
    static void useCluster(DynamicPropertyRegistry properties) {
        properties.add("spring.datasource.url", CLUSTER::jdbcUrl);
    }

    @Test
    void ordersGoOn_whenTheLeaderIsKilled() {
        long before = service.place("ada", "apples", 3);

        CLUSTER.killLeader();
        long after = service.place("ada", "pears", 1);

        assertThat(service.orderIds("ada")).containsExactly(before, after);
    }

    @Test
    void ordersGoOn_whenTheLeaderFreezes() {
        long before = service.place("bob", "plums", 2);

        CLUSTER.freezeLeader();
        long after = service.place("bob", "figs", 5);

        assertThat(service.orderIds("bob")).containsExactly(before, after);
    }

    @Test
    void theSameClusterStoresKeys() throws InterruptedException {
        CLUSTER.database().put("shop/open", "yes");

        assertThat(CLUSTER.database().get("shop/open").entries()).hasSize(1);
    }
}
