package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.ddl.StoredText;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import java.util.ArrayList;
import java.util.List;

/// Lists what the analysis of stored SQL has chosen: each function, operator, conversion and type.
/// Two analyses of a text, or of the text and its rewritten form, mean the same if their lists are
/// equal. The string type that a conversion through text passes is left out.
final class ResolvedChoices {

    /// Stands for a conversion through text.
    private static final int VIA_TEXT = -1;

    private final List<Integer> oids = new ArrayList<>();
    private final List<Expr.Field> fields = new ArrayList<>();

    private ResolvedChoices(StoredText.Analyzed text) {
        text.queries().forEach(this::add);
        text.expressions().forEach(this::addRoot);
    }

    static List<Integer> of(StoredText.Analyzed text) {
        return new ResolvedChoices(text).oids;
    }

    /// Returns the fields that a text selects from rows, as in `(address).city`.
    static List<Expr.Field> fields(StoredText.Analyzed text) {
        return new ResolvedChoices(text).fields;
    }

    private void add(Query query) {
        QueryTree.each(query, this::addRoot);
        QueryTree.eachSubquery(query, this::add);
    }

    private void addRoot(Expr expression) {
        oids.add(expression.type());
        add(expression);
    }

    private void add(Expr node) {
        switch (node) {
            case Expr.Relabel _, Expr.CoerceArray _, Expr.CaseValue _, Expr.Collate _ -> {}
            case Expr.CoerceViaText _ -> oids.add(VIA_TEXT);
            case Expr.FunctionCall call -> oids.addAll(List.of(call.function(), call.type()));
            case Expr.OperatorCall call -> oids.addAll(List.of(call.operator(), call.type()));
            case Expr.AggregateCall call -> oids.addAll(List.of(call.function(), call.type()));
            case Expr.WindowCall call -> oids.addAll(List.of(call.function(), call.type()));
            case Expr.ScalarArrayCall call -> oids.add(call.operator());
            case Expr.RowCompare rows -> oids.addAll(rows.operators());
            case Expr.SubLink link -> add(link.query());
            case Expr.Field field -> fields.add(field);
            default -> oids.add(node.type());
        }
        if (node instanceof Expr.FunctionCall call && call.notation() != null) {
            // The defaults of the other parameters are texts of the function.
            call.arguments().subList(0, call.notation().positional()).forEach(this::add);
            call.notation().named().forEach(index -> add(call.arguments().get(index)));
        } else {
            ExprTree.each(node, this::add);
        }
    }
}
