/// A shop that takes orders: an ordinary Spring Boot application, which has no code for failovers.
/// Start at [OrderService].
package example.orders;
