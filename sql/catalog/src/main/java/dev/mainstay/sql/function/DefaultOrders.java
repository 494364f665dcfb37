package dev.mainstay.sql.function;

import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The sort and equality operators of PostgreSQL's default operator classes. Look up the type that
/// values are compared as: `text` for varchar, `anyarray` for arrays, `anyenum`, `record`.
public final class DefaultOrders {

    private static final int BTREE = 403;
    private static final int HASH = 405;

    private static final Map<Integer, Order> BY_TYPE;
    private static final Map<Integer, Order> BY_OPERATOR;

    static {
        var operators = operators();
        BY_TYPE = byType(operators);
        BY_OPERATOR = byOperator(operators);
    }

    /// The oids of a type's `<`, `=` and `>`. A type that has only equality has 0 for the other
    /// two.
    public record Order(int less, int equal, int greater) {}

    private DefaultOrders() {}

    public static @Nullable Order of(int type) {
        return BY_TYPE.get(type);
    }

    /// Returns the operators of a btree family in which `operator` is `<` or `>`, or null if there
    /// is no such family.
    public static @Nullable Order ofOperator(int operator) {
        return BY_OPERATOR.get(operator);
    }

    /// The operators that compare two values of one type, by family, type and strategy.
    private static Map<String, Integer> operators() {
        var operators = new HashMap<String, Integer>();
        for (var row : Seed.of("pg_amop").rows()) {
            if (row.text("amoplefttype").equals(row.text("amoprighttype"))) {
                operators.put(
                        key(
                                row.oid("amopfamily"),
                                row.oid("amoplefttype"),
                                row.oid("amopstrategy")),
                        row.oid("amopopr"));
            }
        }
        return operators;
    }

    private static Order btree(Map<String, Integer> operators, Seed.Row operatorClass) {
        int family = operatorClass.oid("opcfamily");
        int type = operatorClass.oid("opcintype");
        return new Order(
                operators.getOrDefault(key(family, type, 1), 0),
                operators.getOrDefault(key(family, type, 3), 0),
                operators.getOrDefault(key(family, type, 5), 0));
    }

    private static Map<Integer, Order> byOperator(Map<String, Integer> operators) {
        var orders = new HashMap<Integer, Order>();
        for (var row : Seed.of("pg_opclass").rows()) {
            if (row.oid("opcmethod") == BTREE) {
                var order = btree(operators, row);
                orders.put(order.less(), order);
                orders.put(order.greater(), order);
            }
        }
        return Map.copyOf(orders);
    }

    private static Map<Integer, Order> byType(Map<String, Integer> operators) {
        var orders = new HashMap<Integer, Order>();
        for (var row : Seed.of("pg_opclass").rows()) {
            int method = row.oid("opcmethod");
            if (!row.isTrue("opcdefault") || (method != BTREE && method != HASH)) {
                continue;
            }
            int family = row.oid("opcfamily");
            int type = row.oid("opcintype");
            if (method == BTREE) {
                orders.put(type, btree(operators, row));
            } else {
                int equal = operators.getOrDefault(key(family, type, 1), 0);
                orders.putIfAbsent(type, new Order(0, equal, 0));
            }
        }
        return Map.copyOf(orders);
    }

    private static String key(int family, int type, int strategy) {
        return family + "/" + type + "/" + strategy;
    }
}
