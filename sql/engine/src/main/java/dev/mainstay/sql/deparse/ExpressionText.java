package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Writes expressions, with parentheses where needed. PostgreSQL: `get_rule_expr`.
///
/// Implicit casts are written only with `showsImplicit`, that is, where another function or
/// operator could be chosen without them.
final class ExpressionText {

    private ExpressionText() {}

    static void write(SqlWriter out, Expr expression, boolean showsImplicit) {
        out.descend(1);
        var cast = CastNode.of(expression);
        if (cast != null) {
            cast(out, expression, cast, showsImplicit);
        } else {
            writeNonCast(out, expression, showsImplicit);
        }
        out.ascend(1);
    }

    private static void writeNonCast(SqlWriter out, Expr expression, boolean showsImplicit) {
        switch (expression) {
            case Expr.Var e -> ColumnText.write(out, e, false);
            case Expr.Const e -> LiteralText.write(out, e, LiteralText.Label.IF_NEEDED);
            case Expr.Param e -> out.add(out.names.parameter(e.number(), out.hasTables()));
            case Expr.OperatorCall e -> OperatorText.call(out, e);
            case Expr.ScalarArrayCall e -> OperatorText.array(out, e);
            case Expr.Bool e -> OperatorText.logic(out, e);
            case Expr.NullTest e -> OperatorText.nullTest(out, e);
            case Expr.BooleanTest e -> OperatorText.booleanTest(out, e);
            case Expr.RowCompare e -> OperatorText.rows(out, e);
            case Expr.SubLink e -> SubLinkText.write(out, e);
            case Expr.FunctionCall e -> CallText.function(out, e);
            case Expr.AggregateCall e -> CallText.aggregate(out, e);
            case Expr.WindowCall e -> CallText.window(out, e);
            case Expr.Case e -> choice(out, e);
            case Expr.Grouping e -> call(out, "GROUPING(", e.arguments());
            case Expr.Coalesce e -> call(out, "COALESCE(", e.arguments());
            case Expr.MinMax e -> call(out, e.isGreatest() ? "GREATEST(" : "LEAST(", e.arguments());
            case Expr.ArrayOf e -> {
                out.add("ARRAY[");
                out.expressions(e.elements(), true);
                out.add("]");
                if (e.elements().isEmpty()) {
                    out.add("::" + out.names.type(e.type(), -1));
                }
            }
            case Expr.Row e -> {
                row(out, presentFields(out, e));
                if (e.type() != Oids.RECORD
                        && (showsImplicit || out.style.isExact())
                        && !mustStayImplicit(out, e)) {
                    out.add("::" + out.names.type(e.type(), -1));
                }
            }
            case Expr.Subscript e -> subscript(out, e, showsImplicit);
            case Expr.Field e -> field(out, e);
            case Expr.SqlValue e -> {
                out.add(e.name().toUpperCase(Locale.ROOT));
                out.add(e.typmod() >= 0 ? "(" + e.typmod() + ")" : "");
            }
            case Expr.NextValue e -> {
                var sequence = out.names.relation(e.sequence());
                var name = LiteralText.quoted(out.names.qualified(sequence, false));
                out.add("nextval(" + name + "::regclass)");
            }
            case Expr.Collate e when e.input() != null -> write(out, e.argument(), showsImplicit);
            case Expr.Collate e -> collate(out, e, showsImplicit);
            case Expr.CaseValue _ -> out.add("VALUE");
            case Expr.Default _ -> out.add("DEFAULT");
            case Expr.Relabel _,
                    Expr.CoerceViaText _,
                    Expr.CoerceArray _,
                    Expr.CoerceToDomain _,
                    Expr.FieldStore _,
                    Expr.Slot _,
                    Expr.SubPlan _ ->
                    throw new IllegalStateException(expression.getClass().getSimpleName());
        }
    }

    private static void collate(SqlWriter out, Expr.Collate collate, boolean showsImplicit) {
        boolean isWrapped = !out.style.isPretty();
        out.add(isWrapped ? "(" : "");
        operand(out, collate.argument(), showsImplicit, collate);
        out.collate(collate.collation());
        out.add(isWrapped ? ")" : "");
    }

    /// Writes an item of a list, in which a bare `table.*` would expand to all columns.
    static void writeItem(SqlWriter out, Expr expression, boolean showsImplicit) {
        if (expression instanceof Expr.Var variable) {
            ColumnText.write(out, variable, true);
        } else {
            write(out, expression, showsImplicit);
        }
    }

    /// Writes an operand, and adds parentheses if it needs them under `parent` and has none of its
    /// own.
    static void operand(SqlWriter out, Expr operand, boolean showsImplicit, Expr parent) {
        boolean isWrapped = out.style.isPretty() && !Parenthesization.isSimple(operand, parent);
        out.add(isWrapped ? "(" : "");
        write(out, operand, showsImplicit);
        out.add(isWrapped ? ")" : "");
    }

    private static void call(SqlWriter out, String name, List<Expr> arguments) {
        out.add(name);
        out.expressions(arguments, true);
        out.add(")");
    }

    /// Returns one field for each column that the row's composite type has now.
    private static List<Expr> presentFields(SqlWriter out, Expr.Row row) {
        var type = out.catalog().type(row.type());
        var relation = type == null ? null : out.catalog().relation(type.relation());
        if (relation == null) {
            return row.fields();
        }
        var fields = new ArrayList<Expr>();
        for (var column : relation.columns()) {
            if (!column.isDropped()) {
                fields.add(
                        column.number() <= row.fields().size()
                                ? row.fields().get(column.number() - 1)
                                : new Expr.Const(column.type(), -1, null, 0));
            }
        }
        return fields;
    }

    static void row(SqlWriter out, List<Expr> fields) {
        out.add("ROW(");
        items(out, fields);
        out.add(")");
    }

    private static void items(SqlWriter out, List<Expr> fields) {
        for (int i = 0; i < fields.size(); i++) {
            out.add(i == 0 ? "" : ", ");
            writeItem(out, fields.get(i), true);
        }
    }

    private static void cast(SqlWriter out, Expr expression, CastNode cast, boolean showsImplicit) {
        out.checks.conversion(cast.argument().type(), cast.type());
        if (expression instanceof Expr.CoerceArray array) {
            CastDetour.eachConversion(array.element(), out.checks);
        }
        var argument = CastDetour.argument(out.names, expression, cast);
        if (cast.isImplicit() && (!showsImplicit || mustStayImplicit(out, expression))) {
            if (expression instanceof Expr.CoerceToDomain) {
                write(out, argument, false);
            } else {
                operand(out, argument, false, expression);
            }
            return;
        }
        if (argument instanceof Expr.Const constant
                && constant.type() == cast.type()
                && constant.typmod() == -1) {
            LiteralText.write(out, constant, LiteralText.Label.NEVER);
        } else {
            out.open();
            // A row is written with its type, unless the cast to a domain implies the type.
            boolean isRow =
                    argument instanceof Expr.Row && !(expression instanceof Expr.CoerceToDomain);
            operand(out, argument, isRow, expression);
            if (out.style.isExact()
                    && CastNode.withoutImplicit(argument) instanceof Expr.ArrayOf array) {
                // Otherwise the outer cast would be read as a cast of each element.
                out.add("::" + out.names.type(array.type(), array.typmod()));
            }
            out.close();
        }
        out.add("::" + out.names.type(cast.type(), cast.typmod()));
    }

    /// Returns whether stored SQL must omit a cast. An implicit cast rejects a string that is too
    /// long, and the same cast would cut the string if it were written.
    private static boolean mustStayImplicit(SqlWriter out, Expr cast) {
        return out.style.isExact() && CastNode.mayRejectLength(cast);
    }

    private static void choice(SqlWriter out, Expr.Case choice) {
        boolean isIndented = out.style.isIndented();
        out.clause("CASE", 0, SqlWriter.PART, 0);
        if (choice.operand() != null) {
            out.add(" ");
            choice.whens().forEach(when -> OperatorText.checkImplied(out, when.condition()));
            write(out, choice.operand(), true);
        }
        for (var when : choice.whens()) {
            out.add(isIndented ? "" : " ");
            out.clause("WHEN ", 0, 0, 0);
            write(out, compared(choice, when.condition()), false);
            out.add(" THEN ");
            write(out, when.result(), true);
        }
        out.add(isIndented ? "" : " ");
        out.clause("ELSE ", 0, 0, 0);
        otherwise(out, choice);
        out.add(isIndented ? "" : " ");
        out.clause("END", -SqlWriter.PART, 0, 0);
    }

    private static void otherwise(SqlWriter out, Expr.Case choice) {
        if (choice.otherwise() == null) {
            out.add("NULL::" + out.names.type(choice.type(), choice.typmod()));
        } else {
            write(out, choice.otherwise(), true);
        }
    }

    /// Returns the expression after WHEN: with an operand, only the value that the operand is
    /// compared with.
    private static Expr compared(Expr.Case choice, Expr condition) {
        return choice.operand() != null
                        && condition instanceof Expr.OperatorCall call
                        && call.arguments().size() == 2
                        && CastNode.withoutImplicit(call.arguments().getFirst())
                                instanceof Expr.CaseValue
                ? call.arguments().getLast()
                : condition;
    }

    private static void subscript(SqlWriter out, Expr.Subscript e, boolean showsImplicit) {
        boolean isWrapped =
                !(e.container() instanceof Expr.Var) && !(e.container() instanceof Expr.Field);
        out.add(isWrapped ? "(" : "");
        write(out, e.container(), showsImplicit);
        out.add(isWrapped ? ")" : "");
        subscripts(out, e);
    }

    static void subscripts(SqlWriter out, Expr.Subscript e) {
        for (int i = 0; i < e.upper().size(); i++) {
            out.add("[");
            if (e.isSlice()) {
                bound(out, e.lower().get(i));
                out.add(":");
            }
            bound(out, e.upper().get(i));
            out.add("]");
        }
    }

    private static void bound(SqlWriter out, @Nullable Expr bound) {
        if (bound != null) {
            write(out, bound, false);
        }
    }

    private static void field(SqlWriter out, Expr.Field e) {
        boolean isWrapped =
                !(e.row() instanceof Expr.Subscript) && !(e.row() instanceof Expr.Field);
        out.add(isWrapped ? "(" : "");
        write(out, e.row(), true);
        out.add(isWrapped ? ")" : "");
        out.add(".").name(FieldNames.name(out, e.row(), e.attribute()));
    }

    static String operatorName(SqlWriter out, int operator) {
        return out.names.operator(operator);
    }
}
