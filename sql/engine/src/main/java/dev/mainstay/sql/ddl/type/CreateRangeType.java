package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.analyze.SupportFunctions;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt.CreateRangeStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.DefaultNames;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.index.OperatorClasses;
import dev.mainstay.sql.ddl.routine.CreateRoutine;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.system.TypeStorage;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// CREATE TYPE … AS RANGE: the range type, its multirange type, their constructors, and the cast
/// between the two types. PostgreSQL: `DefineRange`.
public final class CreateRangeType {

    private static final String OPTIONS =
            "subtype subtype_opclass collation canonical subtype_diff multirange_type_name";
    private static final String MULTIRANGE_SUFFIX = "_multirange";

    /// The types that bounds can have. `RangeEquality` knows their values, and no DDL changes their
    /// stored form.
    private static final Set<Integer> SUBTYPES =
            Set.of(
                    Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.FLOAT4,
                    Oids.FLOAT8,
                    Oids.NUMERIC,
                    Oids.MONEY,
                    Oids.TEXT,
                    Oids.VARCHAR,
                    Oids.DATE,
                    Oids.TIME,
                    Oids.TIMETZ,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ,
                    Oids.INTERVAL,
                    Oids.INET,
                    Oids.UUID);

    private final DdlStatement ddl;
    private final String name;
    private final int namespace;
    private final DefinitionOptions options;

    public CreateRangeType(DdlStatement ddl, CreateRangeStmt statement) {
        this.ddl = ddl;
        name = statement.typeName().getLast();
        namespace = ddl.creationNamespace(statement.typeName());
        new TypeDdl(ddl).checkFree(namespace, name);
        checkOptionNames(statement.params());
        options = new DefinitionOptions(ddl, "type", statement.params(), OPTIONS);
    }

    private static void checkOptionNames(List<DefElem> written) {
        var known = List.of(OPTIONS.split(" ", -1));
        var seen = new HashSet<String>();
        for (var option : written) {
            if (!known.contains(option.defname())) {
                throw SqlErrors.syntax(
                        "type attribute \"" + option.defname() + "\" not recognized");
            }
            if (!seen.add(option.defname())) {
                throw StatementErrors.conflictingOptions();
            }
        }
        if (!seen.contains("subtype")) {
            throw SqlErrors.syntax("type attribute \"subtype\" is required");
        }
    }

    public void run() {
        int subtype = subtype();
        int collation = collation(subtype);
        if (options.has("canonical")) {
            throw SqlErrors.invalidObject(
                    "cannot specify a canonical function without a pre-created shell type");
        }
        var range = put(namespace, name, TypeKind.RANGE, subtype, collation, difference(subtype));
        var multirange = putMultirange(range);
        putConstructor(range, "range_constructor2", ParameterMode.IN, subtype, subtype);
        putConstructor(range, "range_constructor3", ParameterMode.IN, subtype, subtype, Oids.TEXT);
        putConstructor(multirange, "multirange_constructor0", ParameterMode.IN);
        int ofOneRange =
                putConstructor(
                        multirange, "multirange_constructor1", ParameterMode.IN, range.oid());
        putConstructor(
                multirange, "multirange_constructor2", ParameterMode.VARIADIC, range.array());
        ddl.put(
                new UserCast(
                        ddl.newOid(),
                        range.oid(),
                        multirange.oid(),
                        ofOneRange,
                        CastContext.EXPLICIT,
                        CastMethod.FUNCTION));
    }

    private int subtype() {
        int oid = TypeResolver.resolve(options.type("subtype"), ddl.view()).type();
        PgType type = Objects.requireNonNull(ddl.view().type(oid));
        if (type.kind() == TypeKind.PSEUDO) {
            throw SqlErrors.typeMismatch("range subtype cannot be " + TypeNames.format(type));
        }
        var named = options.name("subtype_opclass");
        int chosen =
                named.isEmpty()
                        ? 0
                        : OperatorClasses.checked(
                                OperatorClasses.named(IndexMethod.BTREE, named, ddl.view()),
                                oid,
                                ddl.view());
        int usual = OperatorClasses.of(oid, ddl.view());
        if (chosen != 0 && chosen != usual) {
            throw SqlException.unsupported("a range with another operator class than the default");
        }
        if (!SUBTYPES.contains(oid)) {
            throw SqlException.unsupported("a range of type " + TypeNames.format(type));
        }
        return oid;
    }

    private int collation(int subtype) {
        int collation = TypeStorage.of(subtype, ddl.view()).collation();
        if (options.has("collation")) {
            int named = ColumnTypes.findCollation(ddl, options.name("collation"), 0);
            if (collation == 0) {
                throw SqlErrors.wrongObjectType(
                        "range collation specified but subtype does not support collation");
            }
            collation = named;
        }
        if (collation != 0 && !CollationCatalog.of(ddl.view()).collator(collation).isC()) {
            throw SqlException.unsupported("a range that does not sort as the collation \"C\"");
        }
        return collation;
    }

    /// Returns the reference to the `subtype_diff` function, if there is one. The function tunes
    /// PostgreSQL's GiST and changes no result, so it is only checked, shown and dumped.
    private List<Reference> difference(int subtype) {
        if (!options.has("subtype_diff")) {
            return List.of();
        }
        var function =
                new SupportFunctions(ddl.analyzer())
                        .exact(options.name("subtype_diff"), List.of(subtype, subtype));
        var type = new StoredSqlWriter(ddl).typeName(subtype);
        var what = "range subtype diff function %s(%s, %s)".formatted(function.name(), type, type);
        if (function.returnType() != Oids.FLOAT8) {
            throw SqlErrors.invalidObject(what + " must return type double precision");
        }
        if (function.volatility() != Volatility.IMMUTABLE) {
            throw SqlErrors.invalidObject(what + " must be immutable");
        }
        ddl.permissions().checkExecute(function.oid());
        return List.of(new Reference(0, BuiltInObjects.CLASS_PROCEDURE, function.oid(), 0));
    }

    private UserType putMultirange(UserType range) {
        var written = options.name("multirange_type_name");
        int schema = written.isEmpty() ? namespace : ddl.creationNamespace(written);
        var chosen = written.isEmpty() ? multirangeName() : written.getLast();
        new TypeDdl(ddl).checkFree(schema, chosen);
        return put(schema, chosen, TypeKind.MULTIRANGE, range.oid(), 0, List.of());
    }

    private String multirangeName() {
        int longest = DefaultNames.NAME_MAX;
        return name.contains("range")
                ? DefaultNames.cut(name.replaceFirst("range", "multirange"), longest)
                : DefaultNames.cut(name, longest - MULTIRANGE_SUFFIX.length()) + MULTIRANGE_SUFFIX;
    }

    private UserType put(
            int schema,
            String typeName,
            TypeKind kind,
            int base,
            int collation,
            List<Reference> references) {
        int array = ddl.newOid();
        var type =
                new UserType(
                        ddl.newOid(),
                        schema,
                        typeName,
                        kind,
                        ddl.owner(),
                        array,
                        List.of(),
                        base,
                        -1,
                        0,
                        collation,
                        false,
                        null,
                        List.of(),
                        references,
                        NotNull.PLAIN);
        ddl.put(type);
        return type;
    }

    /// Stores a constructor of a type, and returns its oid.
    ///
    /// @param source the built-in function that implements it
    private int putConstructor(UserType type, String source, ParameterMode mode, int... inputs) {
        var draft =
                Routine.of(namespace, type.name(), RoutineKind.FUNCTION, BuiltInObjects.SUPERUSER)
                        .with()
                        .language("internal")
                        .source(source)
                        .parameters(
                                Arrays.stream(inputs)
                                        .mapToObj(oid -> new Parameter("", mode, oid, null))
                                        .toList())
                        .returnType(type.oid())
                        .volatility(Volatility.IMMUTABLE)
                        .isStrict(type.kind() == TypeKind.MULTIRANGE)
                        .parallel(ParallelSafety.SAFE)
                        .cost("1")
                        .references(
                                List.of(
                                        new Reference(
                                                0, BuiltInObjects.CLASS_TYPE, type.oid(), 0)));
        new CreateRoutine(ddl).store(draft, false);
        return draft.oid();
    }
}
