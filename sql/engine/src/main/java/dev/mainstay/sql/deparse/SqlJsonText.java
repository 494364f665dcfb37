package dev.mainstay.sql.deparse;

import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.SqlJsonSyntax;
import java.util.List;

/// Writes the forms of SQL/JSON to the deparser's output.
record SqlJsonText(SqlWriter out) implements SqlJsonSyntax.Output {

    @Override
    public void add(String text) {
        out.add(text);
    }

    @Override
    public void expression(Expr expression, boolean showsImplicit) {
        ExpressionText.write(out, expression, showsImplicit);
    }

    @Override
    public void predicate(Expr value, String test, Expr whole) {
        out.open();
        ExpressionText.operand(out, value, true, whole);
        out.add(test).close();
    }

    @Override
    public void literal(Expr.Const constant) {
        LiteralText.write(out, constant, LiteralText.Label.NEVER);
    }

    @Override
    public void type(int type, int typmod) {
        out.add(out.names.type(type, typmod));
    }

    @Override
    public boolean isString(int type) {
        return out.catalog().requireType(type).category() == TypeCategory.STRING;
    }

    @Override
    public void orderBy(List<Expr.SortKey> keys) {
        ClauseText.orderBy(out, keys);
    }

    @Override
    public void window(Expr.WindowCall call) {
        WindowText.reference(out, out.query().query, call.window());
    }

    @Override
    public void line(int levels) {
        out.clause("", levels * SqlWriter.PART, 0, 0);
    }
}
