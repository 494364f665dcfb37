package dev.mainstay.sql.deparse;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.PartitionBound.Datum;
import dev.mainstay.sql.catalog.PartitionBound.Kind;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.partition.KeyOrder;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes the bounds of partitions: as FOR VALUES, and as the condition that their rows meet.
/// PostgreSQL's counterpart of the condition is `get_qual_from_partbound`.
public final class PartitionText {
    private final CatalogView catalog;
    private final Deparser deparser;
    private final Relation parent;
    private final PartitionKey key;
    private final KeyOrder order;

    public PartitionText(CatalogView catalog, Deparser deparser, Relation parent) {
        this.catalog = catalog;
        this.deparser = deparser;
        this.parent = parent;
        key = requireNonNull(parent.inheritance().key());
        order = new KeyOrder(key, catalog);
    }

    public String bound(PartitionBound bound) {
        if (bound.isDefault()) {
            return "DEFAULT";
        }
        return "FOR VALUES "
                + switch (key.strategy()) {
                    case HASH ->
                            "WITH (modulus %d, remainder %d)"
                                    .formatted(bound.modulus(), bound.remainder());
                    case LIST -> "IN " + values(bound.values());
                    case RANGE -> "FROM " + values(bound.lower()) + " TO " + values(bound.upper());
                };
    }

    /// Writes a list of values, or one end of a range, in parentheses.
    public String values(List<Datum> values) {
        var text = new StringJoiner(", ", "(", ")");
        for (int i = 0; i < values.size(); i++) {
            var datum = values.get(i);
            text.add(
                    datum.kind() == Kind.VALUE
                            ? deparser.literal(
                                    constant(
                                            datum,
                                            key.strategy() == PartitionKey.Strategy.LIST ? 0 : i))
                            : datum.kind().name());
        }
        return text.toString();
    }

    private Expr.Const constant(Datum datum, int part) {
        var type = order.types().get(part);
        int column = key.parts().get(part).column();
        return new Expr.Const(
                type.oid(),
                column == 0 ? -1 : parent.column(column).typmod(),
                datum.value(type),
                0);
    }

    private String typed(Datum datum, int part) {
        return deparser.expression(constant(datum, part), null);
    }

    private String part(int position) {
        var part = key.parts().get(position);
        return part.expression() == null
                ? catalog.quote(parent.column(part.column()).name())
                : "(" + part.expression() + ")";
    }

    /// Returns the conditions, as stored SQL, that the rows within a bound meet. A default
    /// partition without siblings has none.
    public List<String> conditions(PartitionBound bound) {
        if (bound.isDefault()) {
            return ofDefault();
        }
        return switch (key.strategy()) {
            case HASH ->
                    List.of(
                            "satisfies_hash_partition('%d'::oid, %d, %d, %s)"
                                    .formatted(
                                            Integer.toUnsignedLong(parent.oid()),
                                            bound.modulus(),
                                            bound.remainder(),
                                            IntStream.range(0, key.parts().size())
                                                    .mapToObj(this::part)
                                                    .collect(Collectors.joining(", "))));
            case LIST -> ofList(bound.values());
            case RANGE -> Stream.concat(notNull().stream(), ofRange(bound).stream()).toList();
        };
    }

    private List<String> notNull() {
        return IntStream.range(0, key.parts().size())
                .mapToObj(i -> part(i) + " IS NOT NULL")
                .toList();
    }

    private static String joined(List<String> conditions, String operator) {
        return conditions.isEmpty()
                ? "true"
                : "(" + String.join(" " + operator + " ", conditions) + ")";
    }

    private List<String> ofDefault() {
        var others =
                PartitionMap.of(parent, catalog).partitions().stream()
                        .map(partition -> requireNonNull(partition.inheritance().bound()))
                        .filter(bound -> !bound.isDefault())
                        .toList();
        if (others.isEmpty()) {
            return List.of();
        }
        var taken = new ArrayList<String>();
        if (key.strategy() == PartitionKey.Strategy.LIST) {
            taken.addAll(
                    ofList(
                            others.stream()
                                    .flatMap(bound -> bound.values().stream())
                                    .sorted(
                                            Comparator.comparing(
                                                    datum -> order.cut(List.of(datum)), order))
                                    .toList()));
        } else {
            taken.addAll(notNull());
            taken.add(
                    joined(
                            others.stream().map(bound -> joined(ofRange(bound), "AND")).toList(),
                            "OR"));
        }
        return List.of("NOT " + joined(taken, "AND"));
    }

    private List<String> ofList(List<Datum> values) {
        var listed =
                values.stream()
                        .filter(datum -> datum.kind() == Kind.VALUE)
                        .map(datum -> typed(datum, 0))
                        .toList();
        if (listed.isEmpty()) {
            return List.of(part(0) + " IS NULL");
        }
        var equal =
                listed.size() == 1 || order.types().getFirst().isArray()
                        ? joined(
                                listed.stream().map(value -> part(0) + " = " + value).toList(),
                                "OR")
                        : part(0) + " = ANY (ARRAY[" + String.join(", ", listed) + "])";
        return listed.size() < values.size()
                ? List.of("(" + part(0) + " IS NULL OR " + equal + ")")
                : List.of(part(0) + " IS NOT NULL", equal);
    }

    private List<String> ofRange(PartitionBound bound) {
        var conditions = new ArrayList<String>();
        int first = 0;
        while (bound.lower().get(first).kind() == Kind.VALUE
                && bound.lower().get(first).equals(bound.upper().get(first))) {
            conditions.add(part(first) + " = " + typed(bound.lower().get(first), first));
            first++;
        }
        addEnd(bound.lower(), first, true, conditions);
        addEnd(bound.upper(), first, false, conditions);
        return conditions;
    }

    /// Adds the comparison with one end of a range, from the first part in which the ends differ.
    private void addEnd(List<Datum> end, int first, boolean isLower, List<String> conditions) {
        var alternatives = new ArrayList<String>();
        var equal = new ArrayList<String>();
        for (int i = first; i < end.size() && end.get(i).kind() == Kind.VALUE; i++) {
            var next = i + 1 < end.size() ? end.get(i + 1).kind() : Kind.MINVALUE;
            var operator =
                    isLower
                            ? (next == Kind.MINVALUE ? " >= " : " > ")
                            : (next == Kind.MAXVALUE ? " <= " : " < ");
            var all = new ArrayList<>(equal);
            all.add(part(i) + operator + typed(end.get(i), i));
            alternatives.add(joined(all, "AND"));
            equal.add(part(i) + " = " + typed(end.get(i), i));
        }
        if (!alternatives.isEmpty()) {
            conditions.add(joined(alternatives, "OR"));
        }
    }
}
