package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// Tells whether a statement can meet any collation whose rules differ from [Collator#C]. If it
/// cannot, the analyzer skips [QueryCollations].
final class CollationUse {

    static final int PG_COLLATION_FOR = 3162;

    private final AnalysisState analysis;
    private final CollationCatalog collations;
    private boolean isFound;

    CollationUse(AnalysisState analysis) {
        this.analysis = analysis;
        collations = analysis.collations;
        isFound =
                !collations.ofDatabase().isC()
                        || !collations.ctype(Collation.DEFAULT).equals(Collator.C);
    }

    boolean isIn(Query query) {
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.Table table) {
                visit(table.descriptor(analysis.catalog));
            } else if (entry instanceof RangeEntry.Function function) {
                function.collations().forEach(this::visitCollation);
            } else if (entry instanceof RangeEntry.Subquery view && view.view() != 0) {
                visit(analysis.catalog.relation(view.view()));
            }
        }
        if (!isFound) {
            QueryTree.eachSubquery(query, this::isIn);
            QueryTree.each(query, this::visit);
            query.viewChecks.forEach(check -> visit(check.condition()));
        }
        return isFound;
    }

    boolean isIn(Expr expression, @Nullable Relation table) {
        visit(table);
        visit(expression);
        return isFound;
    }

    private void visit(@Nullable Relation table) {
        for (int i = 0; table != null && !isFound && i < table.columns().size(); i++) {
            var column = table.columns().get(i);
            visitCollation(column.collation());
            visitType(column.type());
        }
    }

    private void visit(Expr expression) {
        visitType(expression.type());
        switch (expression) {
            case Expr.Collate _ -> isFound = true;
            case Expr.FunctionCall call -> isFound |= call.function() == PG_COLLATION_FOR;
            case Expr.Param parameter -> visitCollation(analysis.collationOf(parameter));
            case Expr.Field field -> visitCollation(analysis.collationOf(field));
            case Expr.SubLink link -> isIn(link.query());
            default -> {}
        }
        if (!isFound) {
            ExprTree.each(expression, this::visit);
        }
    }

    private void visitCollation(int oid) {
        isFound |=
                oid != 0
                        && oid != Collation.DEFAULT
                        && (oid != Collation.C || collations.obeysCtype());
    }

    private void visitType(int type) {
        if (isFound) {
            return;
        }
        int collation = collations.ofType(type);
        visitCollation(collation);
        if (collation == 0 && type >= Oids.FIRST_USER_OID) {
            isFound = !collations.collator(type, 0).isC();
            visit(analysis.catalog.relationOfType(type));
        }
    }
}
