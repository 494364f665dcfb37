package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.SqlJsonSyntax;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;

/// Formats a form of SQL/JSON for EXPLAIN, on one line.
final class ExplainSqlJson implements SqlJsonSyntax.Output {

    private final ExplainExpressions expressions;
    private final CatalogView catalog;
    private final StringBuilder text = new StringBuilder();

    private ExplainSqlJson(ExplainExpressions expressions, CatalogView catalog) {
        this.expressions = expressions;
        this.catalog = catalog;
    }

    static String of(Expr call, ExplainExpressions expressions, CatalogView catalog) {
        var output = new ExplainSqlJson(expressions, catalog);
        SqlJsonSyntax.write(output, call);
        return output.text.toString();
    }

    @Override
    public void add(String part) {
        text.append(part);
    }

    @Override
    public void expression(Expr expression, boolean showsImplicit) {
        add(expressions.of(expression));
    }

    @Override
    public void predicate(Expr value, String test, Expr whole) {
        add("(" + expressions.of(value) + test + ")");
    }

    @Override
    public void literal(Expr.Const constant) {
        var typed = expressions.of(constant);
        int cast = typed.lastIndexOf("::");
        add(cast < 0 ? typed : typed.substring(0, cast));
    }

    @Override
    public void type(int type, int typmod) {
        add(TypeNames.format(catalog.requireType(type), typmod));
    }

    @Override
    public boolean isString(int type) {
        return catalog.requireType(type).category() == TypeCategory.STRING;
    }

    @Override
    public void orderBy(List<Expr.SortKey> keys) {
        add(String.join(", ", keys.stream().map(expressions::key).toList()));
    }

    @Override
    public void window(Expr.WindowCall call) {
        add("(?)");
    }

    @Override
    public void line(int levels) {}
}
