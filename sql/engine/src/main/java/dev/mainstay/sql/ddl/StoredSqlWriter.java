package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.analyze.Mutability;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Analyzes the expressions of DDL, and deparses them into the qualified SQL that descriptors
/// store.
public final class StoredSqlWriter {

    private final DdlStatement ddl;

    public StoredSqlWriter(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// An expression, with the SQL that the catalog stores for it.
    public record Stored(String text, Expr expression, CatalogView catalog) {

        /// Returns the attribute numbers that the expression uses, ascending.
        public List<Integer> columns() {
            Set<Integer> found = new LinkedHashSet<>();
            ExprTree.contains(
                    expression,
                    part -> {
                        if (part instanceof Expr.Var column && column.attribute() > 0) {
                            found.add(column.attribute());
                        }
                        return false;
                    });
            return found.stream().sorted().toList();
        }

        public boolean isImmutable() {
            return new Mutability(catalog).isImmutable(expression);
        }

        public boolean isVolatile() {
            return new Mutability(catalog).isVolatile(expression);
        }

        /// Returns the objects, other than built-in ones, that the expression names, as references
        /// of `dependent`.
        public List<Reference> references(int dependent, int relation) {
            var found = new LinkedHashSet<Reference>();
            ExprTree.contains(
                    expression,
                    part -> {
                        if (part instanceof Expr.Var column && column.attribute() > 0) {
                            found.add(
                                    new Reference(
                                            dependent,
                                            BuiltInObjects.CLASS_RELATION,
                                            relation,
                                            column.attribute()));
                        } else if (part instanceof Expr.Const constant
                                && constant.type() == Oids.REGCLASS
                                && constant.value() instanceof Long oid) {
                            found.add(
                                    new Reference(
                                            dependent,
                                            BuiltInObjects.CLASS_RELATION,
                                            oid.intValue(),
                                            0));
                        }
                        for (var used : QueryReferences.called(part, catalog)) {
                            found.add(new Reference(dependent, used.catalog(), used.object(), 0));
                        }
                        if (CatalogKeys.isUserDefined(part.type())) {
                            found.add(
                                    new Reference(
                                            dependent, BuiltInObjects.CLASS_TYPE, part.type(), 0));
                        }
                        return false;
                    });
            return new ArrayList<>(found);
        }
    }

    private Stored stored(Expr expression, @Nullable Relation relation) {
        var text = ddl.deparser().expression(expression, relation);
        return new Stored(text, expression, ddl.view());
    }

    /// Analyzes stored SQL again, against a relation with columns of the same names.
    public Stored reanalyze(String text, Relation relation, DdlExpressionKind kind) {
        var expression = new Analyzer(ddl.analyzer()).readForDeparse(text, relation, kind, 0, -1);
        return new Stored(text, expression, ddl.view());
    }

    /// Analyzes a stored expression again, after a column of `relation` has changed its type.
    public Stored retyped(String text, Relation relation, DdlExpressionKind kind) {
        var expression = new Analyzer(ddl.analyzer()).readRetyped(text, relation, kind);
        if (kind != DdlExpressionKind.INDEX
                && kind != DdlExpressionKind.STATISTICS
                && !isBoolean(expression.type())) {
            throw notBoolean(expression, kind);
        }
        return stored(expression, relation);
    }

    private Expr analyze(
            Expression written,
            @Nullable Relation relation,
            DdlExpressionKind kind,
            int type,
            int typmod) {
        return new Analyzer(ddl.analyzer())
                .analyzeExpression(written, relation, kind, type, typmod);
    }

    /// Analyzes a column's default or, with `relation`, its generation expression.
    public Stored value(Expression written, Column column, @Nullable Relation relation) {
        var kind = relation == null ? DdlExpressionKind.DEFAULT : DdlExpressionKind.GENERATED;
        try {
            return stored(
                    analyze(written, relation, kind, column.type(), column.typmod()), relation);
        } catch (SqlException e) {
            if (e.state() != SqlState.CANNOT_COERCE) {
                throw e;
            }
            int actual = analyze(written, relation, kind, 0, -1).type();
            throw SqlErrors.typeMismatch(
                            "column \"%s\" is of type %s but default expression is of type %s"
                                    .formatted(
                                            column.name(),
                                            typeName(column.type()),
                                            typeName(actual)))
                    .withHint("You will need to rewrite or cast the expression.");
        }
    }

    public String typeName(int oid) {
        var type = ddl.view().type(oid);
        return type == null ? "???" : TypeNames.format(type);
    }

    /// Analyzes the condition of a CHECK or of a partial index.
    public Stored condition(Expression written, Relation relation, DdlExpressionKind kind) {
        var expression = analyze(written, relation, kind, 0, -1);
        if (expression.type() == Oids.UNKNOWN || isBoolean(expression.type())) {
            return stored(analyze(written, relation, kind, Oids.BOOL, -1), relation);
        }
        throw notBoolean(expression, kind).at(ExpressionLocations.start(written) + 1);
    }

    private SqlException notBoolean(Expr expression, DdlExpressionKind kind) {
        return SqlErrors.typeMismatch(
                "argument of %s must be type boolean, not type %s"
                        .formatted(
                                switch (kind) {
                                    case CHECK -> "CHECK";
                                    case PUBLICATION_WHERE -> "PUBLICATION WHERE";
                                    default -> "WHERE";
                                },
                                typeName(expression.type())));
    }

    private boolean isBoolean(int oid) {
        return ddl.view().baseOid(oid) == Oids.BOOL;
    }

    /// Analyzes the default of a function's parameter.
    public Stored parameter(Expression written, int type) {
        return stored(analyze(written, null, DdlExpressionKind.DEFAULT, type, -1), null);
    }

    /// Analyzes an expression of CREATE STATISTICS.
    public Stored statistic(Expression written, Relation relation) {
        return stored(analyze(written, relation, DdlExpressionKind.STATISTICS, 0, -1), relation);
    }

    /// Analyzes an index expression.
    public Stored key(Expression written, Relation relation) {
        return stored(analyze(written, relation, DdlExpressionKind.INDEX, 0, -1), relation);
    }
}
