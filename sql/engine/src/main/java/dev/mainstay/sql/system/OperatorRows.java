package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.AggregateDefinition.Implementation;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.function.NewerCast;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The rows of `pg_aggregate`, `pg_operator` and `pg_cast` for user-defined objects and newer
/// casts.
final class OperatorRows {

    private static final Implementation NONE = new Implementation(0, 0, 0, false, 'r', 0, 0, null);

    private OperatorRows() {}

    /// Appends the rows to those of the seeds, which `tables` must have.
    static void addTo(Map<String, SystemScan.Table> tables) {
        append(tables, "pg_aggregate", OperatorRows::aggregates);
        append(tables, "pg_operator", OperatorRows::operators);
        append(tables, "pg_cast", OperatorRows::casts);
    }

    private static void append(
            Map<String, SystemScan.Table> tables, String name, SystemScan.Table own) {
        var seed = Objects.requireNonNull(tables.get(name));
        tables.put(
                name,
                request -> {
                    seed.read(request);
                    own.read(request);
                });
    }

    private static void aggregates(SystemScan request) {
        for (var routine : request.catalog().routines()) {
            var aggregate = routine.aggregate();
            if (aggregate != null && request.wants(1, routine.oid())) {
                var plain = aggregate.plain();
                var moving = Objects.requireNonNullElse(aggregate.moving(), NONE);
                request.add(
                        new SystemRowBuilder(22)
                                .oid(routine.oid())
                                .letter('n')
                                .int2(0)
                                .oid(plain.transition())
                                .oid(plain.finalFunction())
                                .oid(aggregate.combine())
                                .oid(aggregate.serialize())
                                .oid(aggregate.deserialize())
                                .oid(moving.transition())
                                .oid(moving.inverse())
                                .oid(moving.finalFunction())
                                .flag(plain.isFinalExtra())
                                .flag(moving.isFinalExtra())
                                .letter(plain.finalModify())
                                .letter(moving.finalModify())
                                .oid(aggregate.sortOperator())
                                .oid(plain.stateType())
                                .int4(plain.stateSpace())
                                .oid(moving.stateType())
                                .int4(moving.stateSpace())
                                .text(plain.initial())
                                .text(moving.initial()));
            }
        }
    }

    private static void operators(SystemScan request) {
        for (var operator : UserOperator.all(request.catalog())) {
            if (request.wants(1, operator.oid()) && request.wants(2, operator.name())) {
                var hints = operator.hints();
                request.add(
                        new SystemRowBuilder(15)
                                .oid(operator.oid())
                                .text(operator.name())
                                .oid(operator.namespace())
                                .oid(operator.owner())
                                .letter(operator.left() == 0 ? 'l' : 'b')
                                .flag(hints.canMerge())
                                .flag(hints.canHash())
                                .oid(operator.left())
                                .oid(operator.right())
                                .oid(operator.result())
                                .oid(existing(request, hints.commutator()))
                                .oid(existing(request, hints.negator()))
                                .oid(operator.function())
                                .oid(hints.restrict())
                                .oid(hints.join()));
            }
        }
    }

    private static int existing(SystemScan request, int operator) {
        return OperatorCatalog.of(request.catalog(), operator) == null ? 0 : operator;
    }

    private static void casts(SystemScan request) {
        var catalog = request.catalog();
        for (var cast : catalog.hasShape18() ? NewerCast.ALL : List.<NewerCast>of()) {
            if (UserCast.find(catalog, cast.source(), cast.target()) == null
                    && request.wants(1, cast.oid())
                    && request.wants(2, cast.source())) {
                request.add(
                        new SystemRowBuilder(6)
                                .oid(cast.oid())
                                .oid(cast.source())
                                .oid(cast.target())
                                .oid(cast.function())
                                .letter(CastContext.EXPLICIT.letter())
                                .letter(CastMethod.FUNCTION.letter()));
            }
        }
        for (var cast : UserCast.all(catalog)) {
            if (request.wants(1, cast.oid()) && request.wants(2, cast.source())) {
                request.add(
                        new SystemRowBuilder(6)
                                .oid(cast.oid())
                                .oid(cast.source())
                                .oid(cast.target())
                                .oid(cast.function())
                                .letter(cast.context().letter())
                                .letter(cast.method().letter()));
            }
        }
    }
}
