package dev.mainstay.sql.routine;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.deparse.ObjectNameText;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.PolymorphicTypes;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A routine with the concrete types of one call, in which polymorphic types are resolved.
///
/// @param types the types of all parameters; for a trigger function, the table's row type and its
///   array type
/// @param result the result type; for a set, the type of one element
/// @param columns the column definition list for a `record` result, or null
/// @param tables the names of a trigger's transition tables
/// @param collation the call's input collation
record Signature(
        Routine routine,
        List<Integer> types,
        int result,
        @Nullable NamedTypes columns,
        List<String> tables,
        int collation) {

    Signature(
            Routine routine,
            List<Integer> types,
            int result,
            @Nullable NamedTypes columns,
            List<String> tables) {
        this(routine, types, result, columns, tables, Collation.DEFAULT);
    }

    /// Returns the signature of a trigger's function.
    static Signature ofTrigger(Routine routine, Relation table, Trigger trigger) {
        var tables = new ArrayList<String>();
        for (var name : Arrays.asList(trigger.oldTable(), trigger.newTable())) {
            if (name != null) {
                tables.add(name);
            }
        }
        var types = List.of(table.rowType(), table.rowArrayType());
        return new Signature(routine, types, Oids.TRIGGER, null, List.copyOf(tables));
    }

    static Signature of(Routine routine, CallSite call) {
        var types = new ArrayList<Integer>(routine.parameters().size());
        int input = 0;
        for (var parameter : routine.parameters()) {
            int type = parameter.type();
            if (parameter.isInput()) {
                int given = call.argumentTypes().get(input++).oid();
                type = Oids.isPolymorphic(type) ? given : type;
            } else if (Oids.isPolymorphic(type)) {
                type =
                        PolymorphicTypes.resolve(
                                type,
                                routine.inputTypes(),
                                call.argumentTypes(),
                                call.env().catalog());
            }
            types.add(type);
        }
        int result = routine.returnType();
        if (Oids.isPolymorphic(result)) {
            result = call.resultType().oid();
        }
        NamedTypes columns = null;
        if (result == Oids.RECORD && !call.columns().isEmpty()) {
            columns = RowTypes.of(call.columns());
        }
        return new Signature(
                routine, List.copyOf(types), result, columns, List.of(), call.collation());
    }

    /// Returns the indexes of the output parameters.
    List<Integer> outputs() {
        var outputs = new ArrayList<Integer>();
        for (int i = 0; i < routine.parameters().size(); i++) {
            if (routine.parameters().get(i).mode().isOutput()) {
                outputs.add(i);
            }
        }
        return outputs;
    }

    RoutineResults results(CatalogView catalog, StatementMemory memory) {
        return new RoutineResults(
                routine.returnsSet(),
                RowTypes.type(catalog, result),
                row(catalog),
                hasRowOfOutputs(),
                memory);
    }

    /// Returns whether the OUT parameters are the fields of the result. A function's only one is
    /// the result itself, even if it is a row.
    private boolean hasRowOfOutputs() {
        return outputs().size() > (routine.kind() == RoutineKind.PROCEDURE ? 0 : 1);
    }

    private @Nullable NamedTypes row(CatalogView catalog) {
        if (result != Oids.RECORD) {
            return RowTypes.of(catalog, result);
        }
        var outputs = outputs();
        if (!hasRowOfOutputs()) {
            return columns;
        }
        var names = new ArrayList<String>();
        var fields = new ArrayList<PgType>();
        for (int place : outputs) {
            var name = routine.parameters().get(place).name();
            names.add(name.isEmpty() ? "column" + (names.size() + 1) : name);
            fields.add(RowTypes.type(catalog, types.get(place)));
        }
        return NamedTypes.of(names, fields);
    }

    /// Returns the name in error messages: `add(integer,integer)`.
    String name(CatalogView catalog) {
        var names = new ObjectNameText(catalog, false);
        var name = names.procedure(routine.namespace(), routine.name());
        var text = new StringJoiner(",", name + "(", ")");
        for (int type : routine.inputTypes()) {
            text.add(names.type(type, -1));
        }
        return text.toString();
    }
}
