package example.orders;

import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/// Places five orders a second, so that you can watch it while you kill nodes. `--orders=N` says
/// how many in all.
@SpringBootApplication
public class OrdersApplication {

    public static void main(String[] arguments) throws InterruptedException {
        try (var context = SpringApplication.run(OrdersApplication.class, arguments)) {
            var service = context.getBean(OrderService.class);
            int count = context.getEnvironment().getProperty("orders", Integer.class, 300);
            var customer = UUID.randomUUID().toString();
            for (int i = 0; i < count; i++) {
                try {
                    System.out.println("placed order " + service.place(customer, "apples", 1));
                } catch (RuntimeException e) {
                    System.out.println("an order failed: " + e.getMessage());
                }
                Thread.sleep(200);
            }
            System.out.printf(
                    "%d of %d orders are stored%n", service.orderIds(customer).size(), count);
        }
    }
}
