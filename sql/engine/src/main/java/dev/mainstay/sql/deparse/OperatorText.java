package dev.mainstay.sql.deparse;

import static dev.mainstay.sql.deparse.ExpressionText.operand;
import static dev.mainstay.sql.deparse.ExpressionText.operatorName;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes operators, AND, OR, NOT and the IS tests.
final class OperatorText {

    private OperatorText() {}

    static void call(SqlWriter out, Expr.OperatorCall call) {
        if (call.kind() != OperatorForm.PLAIN) {
            checkBuiltIn(out, call);
        }
        var arguments = CastDetour.arguments(out.names, call.function(), call.arguments());
        if (call.kind() == OperatorForm.NULLIF) {
            out.add("NULLIF(");
            out.expressions(arguments, true);
            out.add(")");
            return;
        }
        out.open();
        var name =
                call.kind() == OperatorForm.IS_DISTINCT_FROM
                        ? "IS DISTINCT FROM"
                        : operatorName(out, call.operator());
        if (arguments.size() == 2) {
            operand(out, arguments.getFirst(), true, call);
            out.add(" ");
        }
        out.add(name).add(" ");
        operand(out, arguments.getLast(), true, call);
        out.close();
    }

    static void array(SqlWriter out, Expr.ScalarArrayCall call) {
        out.open();
        operand(out, call.scalar(), true, call);
        out.add(" " + operatorName(out, call.operator()) + (call.isAll() ? " ALL (" : " ANY ("));
        operand(out, call.array(), true, call);
        if (call.array() instanceof Expr.SubLink link && link.kind() == Expr.SubLinkKind.EXPR) {
            // Without a cast, this would be read as ANY over the subquery's rows, not over its
            // array.
            out.add("::" + out.names.type(link.type(), link.typmod()));
        }
        out.add(")");
        out.close();
    }

    static void logic(SqlWriter out, Expr.Bool expression) {
        out.open();
        var arguments = expression.arguments();
        if (expression.kind() == Expr.BoolKind.NOT) {
            out.add("NOT ");
        }
        for (int i = 0; i < arguments.size(); i++) {
            out.add(i == 0 ? "" : " " + expression.kind() + " ");
            operand(out, arguments.get(i), false, expression);
        }
        out.close();
    }

    static void nullTest(SqlWriter out, Expr.NullTest test) {
        out.open();
        operand(out, test.argument(), true, test);
        var type = out.names.typeOf(test.argument().type());
        boolean isRowType =
                type != null && (type.kind() == TypeKind.COMPOSITE || type.name().equals("record"));
        if (test.isRow() || !isRowType) {
            out.add(test.isNot() ? " IS NOT NULL" : " IS NULL");
        } else {
            out.add(test.isNot() ? " IS DISTINCT FROM NULL" : " IS NOT DISTINCT FROM NULL");
        }
        out.close();
    }

    static void booleanTest(SqlWriter out, Expr.BooleanTest test) {
        out.open();
        operand(out, test.argument(), false, test);
        out.add(test.isNot() ? " IS NOT " : " IS ");
        out.add(test.value() == null ? "UNKNOWN" : test.value() ? "TRUE" : "FALSE");
        out.close();
    }

    static void rows(SqlWriter out, Expr.RowCompare comparison) {
        out.add("(");
        ExpressionText.row(out, comparison.left());
        out.add(" " + ofRows(out, comparison.operators()) + " ");
        ExpressionText.row(out, comparison.right());
        out.add(")");
    }

    /// Returns the one operator that is written between two rows, whose columns' operators may be
    /// in different schemas.
    static String ofRows(SqlWriter out, List<Integer> operators) {
        var names = operators.stream().map(oid -> operatorName(out, oid)).distinct().toList();
        return names.size() == 1
                ? names.getFirst()
                : OperatorCatalog.get(out.catalog(), operators.getFirst()).name();
    }

    /// Refuses to store a simple CASE or a USING that would be read with another `=`. Their text
    /// has no place for the operator's schema, or for the casts of its operands.
    static void checkImplied(SqlWriter out, @Nullable Expr comparison) {
        if (comparison instanceof Expr.Bool all) {
            all.arguments().forEach(part -> checkImplied(out, part));
        } else if (out.style.isExact() && comparison instanceof Expr.OperatorCall call) {
            checkBuiltIn(out, call);
            if (call.arguments().stream().allMatch(operand -> isCitextAsText(out, operand))) {
                throw SqlException.unsupported(
                                "storing a simple CASE or USING that compares citext values as"
                                        + " text")
                        .withHint(
                                "Add the schema of citext to search_path, or write the operator.");
            }
        }
    }

    private static boolean isCitextAsText(SqlWriter out, Expr operand) {
        var value = Expr.Collate.unmarked(operand);
        return value.type() == Oids.TEXT
                && out.catalog().baseOid(CastNode.withoutImplicit(value).type()) == Oids.CITEXT;
    }

    /// Refuses to store syntax that implies a user's `=`, such as NULLIF.
    private static void checkBuiltIn(SqlWriter out, Expr.OperatorCall call) {
        if (out.style.isExact() && BuiltInOperators.of(call.operator()) == null) {
            throw SqlException.unsupported(
                            "storing IS DISTINCT FROM, NULLIF, a simple CASE or USING with a"
                                    + " user-defined operator")
                    .withHint("Write the operator itself.");
        }
    }
}
