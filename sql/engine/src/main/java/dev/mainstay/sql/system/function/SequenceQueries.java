package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.Sequences;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that show a sequence's parameters and last value, and a column's sequence.
final class SequenceQueries {

    private static final int[] PARAMETERS = {
        Oids.INT8, Oids.INT8, Oids.INT8, Oids.INT8, Oids.BOOL, Oids.INT8, Oids.OID
    };

    private static final int[] DATA = {Oids.INT8, Oids.BOOL};

    private SequenceQueries() {}

    static void register(Builtins builtins) {
        builtins.one("pg_sequence_last_value", SequenceQueries::last)
                .one("pg_get_sequence_data", SequenceQueries::data)
                .one("pg_sequence_parameters", SequenceQueries::parameters)
                .two("pg_get_serial_sequence", SequenceQueries::ofColumn);
    }

    private static Sequences values(CallSite call) {
        return call.env().engine().sequences();
    }

    private static Relation sequence(CallSite call, @Nullable Object id, String privileges) {
        var relation = call.env().catalog().relation(oid(id));
        if (relation == null) {
            throw SqlErrors.undefinedTable("could not open relation with OID " + id);
        }
        if (relation.sequence() == null) {
            throw SqlErrors.wrongObjectType("\"" + relation.name() + "\" is not a sequence");
        }
        AccessControl.checkAny(
                call.env().catalog(),
                call.env().session().identity().currentRole(),
                relation,
                privileges);
        return relation;
    }

    private static @Nullable Object last(CallSite call, @Nullable Object id) {
        var state = values(call).state(sequence(call, id, "Ur").oid());
        return state.isCalled() ? state.last() : null;
    }

    /// Returns NULLs where the user cannot read a sequence, because pg_dump asks about all of them.
    private static Object data(CallSite call, @Nullable Object id) {
        var catalog = call.env().catalog();
        var relation = catalog.relation(oid(id));
        boolean isReadable =
                relation != null
                        && relation.sequence() != null
                        && (relation.session() == 0
                                || catalog.searchPath().contains(relation.namespace()))
                        && AccessControl.mayRead(
                                catalog,
                                call.env().session().identity().currentRole(),
                                relation,
                                List.of(0));
        var state = isReadable ? values(call).state(oid(id)) : null;
        return state == null
                ? ResultValues.row(DATA, null, null)
                : ResultValues.row(DATA, state.last(), state.isCalled());
    }

    private static @Nullable Object parameters(CallSite call, @Nullable Object id) {
        var sequence = sequence(call, id, "Urw").sequence();
        return sequence == null
                ? null
                : ResultValues.row(
                        PARAMETERS,
                        sequence.start(),
                        sequence.min(),
                        sequence.max(),
                        sequence.increment(),
                        sequence.isCycling(),
                        sequence.cache(),
                        Integer.toUnsignedLong(sequence.type()));
    }

    private static @Nullable Object ofColumn(
            CallSite call, @Nullable Object table, @Nullable Object column) {
        var catalog = call.env().catalog();
        long oid = call.env().formats().names().oid(Oids.REGCLASS, String.valueOf(table));
        var relation = catalog.relation((int) oid);
        var found = relation == null ? null : relation.column(String.valueOf(column));
        if (relation == null || found == null) {
            throw ObjectErrors.noColumn(
                    String.valueOf(column),
                    relation == null ? String.valueOf(table) : relation.name());
        }
        for (var other : catalog.relationsMentioning(relation.oid())) {
            var sequence = other.sequence();
            if (sequence != null
                    && sequence.ownerTable() == relation.oid()
                    && sequence.ownerColumn() == found.number()) {
                return VisibleNames.schema(catalog, other.namespace())
                        + "."
                        + catalog.quote(other.name());
            }
        }
        return null;
    }
}
