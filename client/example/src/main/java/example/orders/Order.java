package example.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/// A customer's order of one item. The database generates the id.
@Entity
@Table(name = "orders")
class Order {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private Long id;

    private String customer;
    private String item;
    private int pieces;
    private long totalCents;

    /// Hibernate needs this constructor.
    protected Order() {}

    Order(String customer, String item, int pieces, long totalCents) {
        this.customer = customer;
        this.item = item;
        this.pieces = pieces;
        this.totalCents = totalCents;
    }

    long id() {
        return id;
    }
}
