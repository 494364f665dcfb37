package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.TableElement.PartitionBoundSpec;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.PartitionBound.Datum;
import dev.mainstay.sql.catalog.PartitionBound.Kind;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredSql;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.partition.KeyOrder;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Reads FOR VALUES of a new partition, and checks it against the other partitions. PostgreSQL's
/// counterparts are `transformPartitionBound` and `check_new_partition_bound`.
final class PartitionBoundDdl {
    private final DdlStatement ddl;
    private final Relation parent;
    private final PartitionKey key;
    private final KeyOrder order;

    PartitionBoundDdl(DdlStatement ddl, Relation parent) {
        this.ddl = ddl;
        this.parent = parent;
        key = requireNonNull(parent.inheritance().key());
        order = new KeyOrder(key, ddl.view());
    }

    PartitionBound read(PartitionBoundSpec written) {
        if (written.isDefault()) {
            if (key.strategy() == PartitionKey.Strategy.HASH) {
                throw SqlErrors.invalidTable(
                        "a hash-partitioned table may not have a default partition");
            }
            return PartitionBound.DEFAULT;
        }
        if (!written.strategy().name().equals(key.strategy().name())) {
            throw SqlErrors.invalidTable(
                            "invalid bound specification for a %s partition"
                                    .formatted(key.strategy().name().toLowerCase(Locale.ROOT)))
                    .at(written.location() + 1);
        }
        return switch (key.strategy()) {
            case HASH -> hash(written);
            case LIST ->
                    new PartitionBound(
                            0,
                            0,
                            written.listdatums().stream()
                                    .map(value -> datum(value, 0))
                                    .distinct()
                                    .toList(),
                            List.of(),
                            List.of());
            case RANGE -> {
                checkLength(written.lowerdatums(), "FROM");
                checkLength(written.upperdatums(), "TO");
                yield new PartitionBound(
                        0, 0, List.of(), end(written.lowerdatums()), end(written.upperdatums()));
            }
        };
    }

    private static PartitionBound hash(PartitionBoundSpec written) {
        if (written.modulus() <= 0) {
            throw SqlErrors.invalidTable(
                    "modulus for hash partition must be an integer value greater than zero");
        }
        if (written.remainder() >= written.modulus()) {
            throw SqlErrors.invalidTable("remainder for hash partition must be less than modulus");
        }
        return new PartitionBound(
                written.modulus(), written.remainder(), List.of(), List.of(), List.of());
    }

    private void checkLength(List<Expression> values, String clause) {
        if (values.size() != key.parts().size()) {
            throw SqlErrors.invalidTable(
                    clause + " must specify exactly one value per partitioning column");
        }
    }

    private List<Datum> end(List<Expression> values) {
        var end = new ArrayList<Datum>();
        for (var value : values) {
            var word =
                    value instanceof Expression.ColumnRef name && name.fields().size() == 1
                            ? name.fields().getFirst()
                            : "";
            var datum =
                    switch (word) {
                        case "minvalue" -> new Datum(Kind.MINVALUE, "");
                        case "maxvalue" -> new Datum(Kind.MAXVALUE, "");
                        default -> datum(value, end.size());
                    };
            if (datum.kind() == Kind.NULL) {
                throw SqlErrors.invalidObject("cannot specify NULL in range bound");
            }
            var before = end.isEmpty() ? Kind.VALUE : end.getLast().kind();
            if (before != Kind.VALUE && before != datum.kind()) {
                throw SqlErrors.typeMismatch(
                                "every bound following %s must also be %s"
                                        .formatted(before, before))
                        .at(ExpressionLocations.start(value) + 1);
            }
            end.add(datum);
        }
        return end;
    }

    private Datum datum(Expression written, int position) {
        Interrupts.check();
        var part = key.parts().get(position);
        var column = part.column() == 0 ? null : parent.column(part.column());
        Expr value;
        try {
            value =
                    new Analyzer(ddl.analyzer())
                            .analyzeExpression(
                                    written,
                                    null,
                                    DdlExpressionKind.PARTITION_BOUND,
                                    part.type(),
                                    column == null ? -1 : column.typmod());
        } catch (SqlException e) {
            throw switch (e.state()) {
                case UNDEFINED_COLUMN, UNDEFINED_TABLE ->
                        SqlErrors.notSupported(
                                        "cannot use column reference in partition bound expression")
                                .at(ExpressionLocations.start(written) + 1);
                case CANNOT_COERCE ->
                        SqlErrors.typeMismatch(
                                        "specified value cannot be cast to type %s for column \"%s\""
                                                .formatted(
                                                        new StoredSqlWriter(ddl)
                                                                .typeName(part.type()),
                                                        column == null
                                                                ? StoredSql.withoutBindings(
                                                                        requireNonNull(
                                                                                part.expression()))
                                                                : column.name()))
                                .at(ExpressionLocations.start(written) + 1);
                default -> e;
            };
        }
        return Datum.of(
                ddl.rewrite().evaluate(ddl.rewriteContext(), value), order.types().get(position));
    }

    /// Refuses a bound that is empty, or that shares keys with another partition.
    void checkFree(String name, PartitionBound bound) {
        var others = ddl.view().children(parent.oid());
        if (!bound.lower().isEmpty()
                && order.compare(order.cut(bound.lower()), order.cut(bound.upper())) >= 0) {
            var texts = ddl.context.env().engine().storedSql();
            throw SqlErrors.invalidObject(
                            "empty range bound specified for partition \"" + name + "\"")
                    .withDetail(
                            "Specified lower bound %s is greater than or equal to upper bound %s."
                                    .formatted(
                                            texts.boundValues(parent, bound.lower()),
                                            texts.boundValues(parent, bound.upper())));
        }
        if (bound.modulus() != 0) {
            others.forEach(other -> checkModulus(bound.modulus(), other));
        }
        var other = new PartitionMap(parent, others, ddl.view()).overlapping(bound);
        if (other != null) {
            throw SqlErrors.invalidObject(
                    (bound.isDefault()
                                    ? "partition \"%s\" conflicts with existing default partition"
                                            + " \"%s\""
                                    : "partition \"%s\" would overlap partition \"%s\"")
                            .formatted(name, other.name()));
        }
    }

    private static void checkModulus(int modulus, Relation other) {
        int known = requireNonNull(other.inheritance().bound()).modulus();
        if (Math.max(modulus, known) % Math.min(modulus, known) != 0) {
            throw SqlErrors.invalidObject(
                            "every hash partition modulus must be a factor of the next larger"
                                    + " modulus")
                    .withDetail(
                            "The new modulus %d is not %s %d, the modulus of existing partition \"%s\"."
                                    .formatted(
                                            modulus,
                                            modulus < known ? "a factor of" : "divisible by",
                                            known,
                                            other.name()));
        }
    }
}
