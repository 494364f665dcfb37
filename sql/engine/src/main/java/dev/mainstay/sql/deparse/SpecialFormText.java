package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Writes calls in SQL's special syntax, such as `EXTRACT(year FROM d)`.
final class SpecialFormText {

    private final SqlWriter out;
    private final Expr call;
    private final List<Expr> arguments;

    private SpecialFormText(SqlWriter out, Expr call, List<Expr> arguments) {
        this.out = out;
        this.call = call;
        this.arguments = arguments;
    }

    /// Writes the call. Returns false, and writes nothing, if the function has no special syntax.
    static boolean write(SqlWriter out, Expr.FunctionCall call, Procedure procedure) {
        var notation = call.notation();
        var written =
                notation == null
                        ? call.arguments()
                        : call.arguments().subList(0, notation.positional());
        return new SpecialFormText(out, call, written).write(procedure.name());
    }

    private boolean write(String name) {
        switch (name) {
            case "timezone" -> {
                out.add("(");
                operand(arguments.size() - 1);
                if (arguments.size() == 1) {
                    out.add(" AT LOCAL");
                } else {
                    out.add(" AT TIME ZONE ");
                    operand(0);
                }
                out.add(")");
            }
            case "overlaps" -> form("((", 0, ", ", 1, ") OVERLAPS (", 2, ", ", 3, "))");
            case "extract" -> {
                out.add("EXTRACT(").add(word(0));
                form(" FROM ", 1, ")");
            }
            case "is_normalized" -> {
                out.add("(");
                operand(0);
                out.add(arguments.size() == 2 ? " IS " + word(1) : " IS").add(" NORMALIZED)");
            }
            case "pg_collation_for" -> form("COLLATION FOR (", 0, ")");
            case "normalize" -> {
                form("NORMALIZE(", 0);
                out.add(arguments.size() == 2 ? ", " + word(1) + ")" : ")");
            }
            case "overlay" -> {
                form("OVERLAY(", 0, " PLACING ", 1, " FROM ", 2);
                end(4, " FOR ", 3);
            }
            case "position" -> form("POSITION((", 1, ") IN (", 0, "))");
            case "substring" -> substring();
            case "btrim" -> trim("BOTH");
            case "ltrim" -> trim("LEADING");
            case "rtrim" -> trim("TRAILING");
            case "xmlexists" -> form("XMLEXISTS((", 0, ") PASSING (", 1, "))");
            default -> {
                return false;
            }
        }
        return true;
    }

    /// Writes each string as it is, and for each integer the argument with that index.
    private void form(Object... parts) {
        for (var part : parts) {
            if (part instanceof Integer number) {
                ExpressionText.write(out, arguments.get(number), false);
            } else {
                out.add(part.toString());
            }
        }
    }

    private void end(int count, String word, int argument) {
        if (arguments.size() == count) {
            form(word, argument);
        }
        out.add(")");
    }

    private void operand(int number) {
        ExpressionText.operand(out, arguments.get(number), false, call);
    }

    private String word(int number) {
        return arguments.get(number) instanceof Expr.Const constant
                ? String.valueOf(constant.value())
                : "";
    }

    private void substring() {
        boolean isPattern = arguments.size() == 3 && isText(arguments.get(1));
        if (isPattern) {
            form("SUBSTRING(", 0, " SIMILAR ", 1, " ESCAPE ", 2, ")");
        } else {
            form("SUBSTRING(", 0, " FROM ", 1);
            end(3, " FOR ", 2);
        }
    }

    private static boolean isText(Expr expression) {
        return expression.type() == Oids.TEXT;
    }

    private void trim(String side) {
        out.add("TRIM(" + side);
        if (arguments.size() == 2) {
            form(" ", 1);
        }
        form(" FROM ", 0, ")");
    }
}
