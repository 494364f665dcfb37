package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Infers the arbiter indexes of ON CONFLICT, like PostgreSQL's `infer_arbiter_indexes`.
/// Expressions and predicates are compared after simplification, so `WHERE active = true` finds an
/// index `WHERE active`.
final class ArbiterIndexes {

    private final PlanContext context;
    private final Relation table;

    ArbiterIndexes(PlanContext context, Relation table) {
        this.context = context;
        this.table = table;
    }

    /// Returns the oids of the arbiters; none if any unique index will do.
    List<Integer> of(Query.OnConflict conflict) {
        var inference = conflict.inference();
        if (inference == null) {
            return conflict.indexes();
        }
        var keys = new HashSet<Expr>();
        inference.expressions().forEach(key -> keys.add(prepared(key)));
        var where = inference.where();
        var given = Simplifier.conjuncts(where == null ? null : prepared(where));
        var found =
                table.indexes().stream()
                        .filter(index -> conflict.indexes().contains(index.oid()))
                        .filter(index -> expressions(index).equals(keys) && isImplied(index, given))
                        .map(Index::oid)
                        .toList();
        if (found.isEmpty()) {
            throw SqlErrors.invalidColumnReference(
                    "there is no unique or exclusion constraint matching the ON CONFLICT"
                            + " specification");
        }
        return found;
    }

    private Set<Expr> expressions(Index index) {
        var expressions = new HashSet<Expr>();
        for (var part : index.parts()) {
            var text = part.expression();
            var key = text == null ? null : context.read(table, text, 0, -1);
            if (key != null && !(key instanceof Expr.Var)) {
                expressions.add(prepared(key));
            }
        }
        return expressions;
    }

    private boolean isImplied(Index index, List<Expr> given) {
        var text = index.predicate();
        return text == null
                || Simplifier.conjuncts(prepared(context.read(table, text, Oids.BOOL, -1))).stream()
                        .allMatch(part -> PredicateImplication.follows(part, given));
    }

    private Expr prepared(Expr expression) {
        return IndexExpressions.prepared(1, context, expression);
    }
}
