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
public final class RoutineDraft {

    public int oid;
    public int namespace;
    public String name = "";
    public RoutineKind kind = RoutineKind.FUNCTION;
    public int owner;
    public String language = "";
    public List<Parameter> parameters = List.of();
    public int returnType;
    public boolean returnsSet;
    public Volatility volatility = Volatility.VOLATILE;
    public boolean isStrict;
    public boolean isSecurityDefiner;
    public boolean isLeakproof;
    public ParallelSafety parallel = ParallelSafety.UNSAFE;
    public String cost = "";
    public String rows = "";
    public Map<String, String> settings = new LinkedHashMap<>();
    public String source = "";
    public boolean isStandard;
    public List<Reference> references = List.of();
    public @Nullable AggregateDefinition aggregate;

    public RoutineDraft() {}

    public RoutineDraft(Routine routine) {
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

    public Routine build() {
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
