package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.system.IndexColumns;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// EXCLUDE: a constraint and the index that finds its conflicts.
public final class ExclusionDdl {

    private final DdlStatement ddl;
    private final GeneratedNames naming;

    public ExclusionDdl(DdlStatement ddl, GeneratedNames naming) {
        this.ddl = ddl;
        this.naming = naming;
    }

    /// Adds the constraint. Returns its index, which the caller must fill if the table has rows.
    public Index add(RelationDraft table, TableElement.Constraint constraint) {
        var elements =
                constraint.exclusions().stream().map(TableElement.Exclusion::element).toList();
        for (var element : elements) {
            var name = element.name();
            if (name != null && table.column(name) == null) {
                SystemColumnNames.checkNoIndex(name);
                throw ObjectErrors.noKeyColumn(name);
            }
        }
        var method =
                CreateIndex.method(
                        Objects.requireNonNullElse(constraint.accessMethod(), "btree"), ddl.view());
        if (!method.canExclude()) {
            throw CreateIndex.unsupported(method, "exclusion constraints");
        }
        var index =
                new CreateIndex(ddl)
                        .define(
                                table,
                                method,
                                elements,
                                constraint.including(),
                                constraint.whereClause(),
                                constraint.options());
        var operators = new ArrayList<Integer>();
        for (int i = 0; i < elements.size(); i++) {
            operators.add(
                    operator(constraint.exclusions().get(i).operator(), index.parts().get(i), ddl));
        }
        var given = constraint.conname();
        var name =
                given == null
                        ? naming.relation(
                                table.name,
                                GeneratedNames.columns(IndexColumns.names(table.build(), index)),
                                "excl",
                                table.namespace,
                                true)
                        : new KeyConstraintDdl(ddl, naming).reserve(table, given);
        var made =
                index.withName(name)
                        .withExclusionOperators(operators)
                        .withIsDeferrable(constraint.attributes().deferrable());
        table.add(made);
        ddl.reportImplicitIndex(table, "EXCLUDE", name);
        table.constraints.add(
                KeyConstraintDdl.enforcedBy(
                        made, ddl.newOid(), ConstraintKind.EXCLUSION, constraint.attributes()));
        return made;
    }

    /// Returns the nameless index of a key with WITHOUT OVERLAPS. It compares the last column by
    /// `&&`, and the others by `=`.
    Index temporalIndex(RelationDraft table, TableElement.Constraint key) {
        var period = Objects.requireNonNull(table.column(key.keys().getLast()));
        checkPeriod(period.name(), period.type(), ddl);
        if (key.keys().size() < 2) {
            throw SqlErrors.syntax("constraint using WITHOUT OVERLAPS needs at least two columns");
        }
        if (key.nullsNotDistinct()) {
            throw SqlException.unsupported("NULLS NOT DISTINCT with WITHOUT OVERLAPS");
        }
        var elements =
                key.keys().stream()
                        .map(name ->
                                new TableElement.IndexElem(
                                        name,
                                        null,
                                        List.of(),
                                        List.of(),
                                        List.of(),
                                        SortBy.Dir.DEFAULT,
                                        SortBy.Nulls.DEFAULT))
                        .toList();
        var index =
                new CreateIndex(ddl)
                        .define(
                                table,
                                IndexMethod.GIST,
                                elements,
                                key.including(),
                                null,
                                key.options());
        var operators = new ArrayList<Integer>();
        for (var part : index.parts()) {
            var name = part.column() == period.number() ? "&&" : "=";
            // An extension's operator need not be on the search path.
            var exact = BuiltInOperators.exact(name, part.type(), part.type());
            operators.add(
                    exact != null && OperatorClass.of(part.operatorClass()).supports(exact.oid())
                            ? exact.oid()
                            : operator(List.of(name), part, ddl));
        }
        return index.withExclusionOperators(operators).withIsTemporal(true);
    }

    /// Throws 42804 unless the column of WITHOUT OVERLAPS can have this type.
    public static void checkPeriod(String column, int type, DdlStatement ddl) {
        var kind = Objects.requireNonNull(ddl.view().baseType(type)).kind();
        if (kind != TypeKind.RANGE && kind != TypeKind.MULTIRANGE) {
            throw SqlErrors.typeMismatch(
                    "column \"%s\" in WITHOUT OVERLAPS is not a range or multirange type"
                            .formatted(column));
        }
    }

    /// Returns the operators of an index whose columns get other types.
    public static List<Integer> retyped(Index index, List<Index.Part> parts, DdlStatement ddl) {
        var operators = new ArrayList<>(index.exclusionOperators());
        for (int i = 0; i < operators.size(); i++) {
            if (parts.get(i).type() != index.parts().get(i).type()) {
                operators.set(
                        i,
                        operator(
                                List.of(BuiltInOperators.get(operators.get(i)).name()),
                                parts.get(i),
                                ddl));
            }
        }
        return operators;
    }

    /// Resolves an operator between two values of an index column, and checks that the index can
    /// use it.
    private static int operator(List<String> name, Index.Part part, DdlStatement ddl) {
        var operator = new Analyzer(ddl.analyzer()).operator(name, part.type());
        var shown =
                "%s(%s,%s)"
                        .formatted(
                                operator.name(),
                                typeName(operator.left(), ddl),
                                typeName(operator.right(), ddl));
        if (operator.commutator() != operator.oid()) {
            throw SqlErrors.wrongObjectType("operator " + shown + " is not commutative")
                    .withDetail("Only commutative operators can be used in exclusion constraints.");
        }
        var operatorClass = OperatorClass.of(part.operatorClass());
        if (!operatorClass.supports(operator.oid())) {
            var family =
                    Seed.of("pg_opfamily").rows().stream()
                            .filter(row -> row.oid("oid") == operatorClass.family())
                            .findFirst()
                            .orElseThrow();
            throw SqlErrors.wrongObjectType(
                            "operator %s is not a member of operator family \"%s\""
                                    .formatted(shown, family.text("opfname")))
                    .withDetail(
                            "The exclusion operator must be related to the index operator class for"
                                    + " the constraint.");
        }
        return operator.oid();
    }

    private static String typeName(int oid, DdlStatement ddl) {
        return TypeNames.format(Objects.requireNonNull(ddl.view().type(oid)));
    }
}
