package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.AggregateDefinition;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a routine, for the statement that creates or changes it.
final class RoutineDraft {

    int oid;
    int namespace;
    String name = "";
    RoutineKind kind = RoutineKind.FUNCTION;
    int owner;
    String language = "";
    List<Parameter> parameters = List.of();
    int returnType;
    boolean returnsSet;
    Volatility volatility = Volatility.VOLATILE;
    boolean isStrict;
    boolean isSecurityDefiner;
    boolean isLeakproof;
    ParallelSafety parallel = ParallelSafety.UNSAFE;
    String cost = "";
    String rows = "";
    Map<String, String> settings = new LinkedHashMap<>();
    String source = "";
    boolean isStandard;
    List<Reference> references = List.of();
    @Nullable AggregateDefinition aggregate;

    RoutineDraft() {}

    RoutineDraft(Routine routine) {
        oid = routine.oid();
        namespace = routine.namespace();
        name = routine.name();
        kind = routine.kind();
        owner = routine.owner();
        language = routine.language();
        parameters = routine.parameters();
        returnType = routine.returnType();
        returnsSet = routine.returnsSet();
        volatility = routine.volatility();
        isStrict = routine.isStrict();
        isSecurityDefiner = routine.isSecurityDefiner();
        isLeakproof = routine.isLeakproof();
        parallel = routine.parallel();
        cost = routine.cost();
        rows = routine.rows();
        settings = new LinkedHashMap<>(routine.settings());
        source = routine.source();
        isStandard = routine.isStandard();
        references = routine.references();
        aggregate = routine.aggregate();
    }

    Routine build() {
        return new Routine(
                oid,
                namespace,
                name,
                kind,
                owner,
                language,
                List.copyOf(parameters),
                returnType,
                returnsSet,
                volatility,
                isStrict,
                isSecurityDefiner,
                isLeakproof,
                parallel,
                cost,
                rows,
                Collections.unmodifiableMap(new TreeMap<>(settings)),
                source,
                isStandard,
                List.copyOf(references),
                aggregate);
    }
}
