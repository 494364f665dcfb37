package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Refuses the signatures that PostgreSQL refuses, because a dump with one would not restore there.
final class RoutineSignatures {

    private static final Set<Integer> RANGES = Set.of(Oids.ANYRANGE, Oids.ANYMULTIRANGE);

    private static final Set<Integer> COMPATIBLE_RANGES =
            Set.of(Oids.ANYCOMPATIBLERANGE, Oids.ANYCOMPATIBLEMULTIRANGE);

    private static final Set<Integer> SIMPLE =
            Set.of(
                    Oids.ANYELEMENT,
                    Oids.ANYARRAY,
                    Oids.ANYNONARRAY,
                    Oids.ANYENUM,
                    Oids.ANYRANGE,
                    Oids.ANYMULTIRANGE);

    private static final Set<Integer> COMPATIBLE =
            Set.of(
                    Oids.ANYCOMPATIBLE,
                    Oids.ANYCOMPATIBLEARRAY,
                    Oids.ANYCOMPATIBLENONARRAY,
                    Oids.ANYCOMPATIBLERANGE,
                    Oids.ANYCOMPATIBLEMULTIRANGE);

    private RoutineSignatures() {}

    static void check(Routine routine, CatalogView catalog) {
        boolean isAfterVariadic = false;
        boolean isAfterDefault = false;
        for (var parameter : routine.parameters()) {
            if (parameter.isInput()) {
                checkInput(parameter, isAfterVariadic, catalog);
            } else {
                checkOutput(routine, parameter, isAfterVariadic, isAfterDefault);
            }
            isAfterVariadic |= parameter.mode() == ParameterMode.VARIADIC;
            isAfterDefault |= parameter.defaultText() != null;
        }
        checkDeducible(routine.returnType(), routine.inputTypes());
    }

    private static void checkInput(Parameter input, boolean isAfterVariadic, CatalogView catalog) {
        if (isAfterVariadic) {
            throw SqlErrors.invalidFunction("VARIADIC parameter must be the last input parameter");
        }
        var type = catalog.type(input.type());
        boolean isArray =
                (type != null && type.element() != 0)
                        || Set.of(Oids.ANYARRAY, Oids.ANYCOMPATIBLEARRAY, Oids.ANY)
                                .contains(input.type());
        if (input.mode() == ParameterMode.VARIADIC && !isArray) {
            throw SqlErrors.invalidFunction("VARIADIC parameter must be an array");
        }
    }

    private static void checkOutput(
            Routine routine, Parameter output, boolean isAfterVariadic, boolean isAfterDefault) {
        if (output.defaultText() != null) {
            throw SqlErrors.invalidFunction("only input parameters can have default values");
        }
        if (routine.kind() == RoutineKind.PROCEDURE && isAfterVariadic) {
            throw SqlErrors.invalidFunction("VARIADIC parameter must be the last parameter");
        }
        if (routine.kind() == RoutineKind.PROCEDURE && isAfterDefault) {
            throw SqlErrors.invalidFunction(
                    "procedure OUT parameters cannot appear after one with a default value");
        }
        checkDeducible(output.type(), routine.inputTypes());
    }

    private static void checkDeducible(int result, List<Integer> inputs) {
        if (!isDeducible(result, inputs)) {
            throw SqlErrors.invalidFunction("cannot determine result data type");
        }
    }

    /// A polymorphic result takes its type from an input of its family, and a range from a range.
    static boolean isDeducible(int result, List<Integer> inputs) {
        return Stream.of(RANGES, COMPATIBLE_RANGES, SIMPLE, COMPATIBLE)
                .allMatch(family ->
                        !family.contains(result) || inputs.stream().anyMatch(family::contains));
    }
}
