package example.orders;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/// Takes orders, with Hibernate and plain SQL in one transaction.
@Service
class OrderService {

    private final OrderRepository orders;
    private final JdbcTemplate jdbc;

    OrderService(OrderRepository orders, JdbcTemplate jdbc) {
        this.orders = orders;
        this.jdbc = jdbc;
    }

    /// Takes the pieces from the stock, stores the order, and returns its id.
    @Transactional
    public long place(String customer, String item, int pieces) {
        long price =
                jdbc.queryForObject(
                        "SELECT price_cents FROM stock WHERE item = ?", Long.class, item);
        var take = "UPDATE stock SET pieces = pieces - ? WHERE item = ? AND pieces >= ?";
        if (jdbc.update(take, pieces, item, pieces) == 0) {
            throw new IllegalStateException("not enough " + item);
        }
        return orders.save(new Order(customer, item, pieces, price * pieces)).id();
    }

    @Transactional(readOnly = true)
    public List<Long> orderIds(String customer) {
        return orders.findByCustomerOrderById(customer).stream().map(Order::id).toList();
    }
}
