package dev.mainstay.sql.engine.cache;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.PreparableStmt.DeleteStmt;
import dev.mainstay.sql.ast.PreparableStmt.InsertStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.UpdateStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The text of a statement with parameters in place of those literals that are only data: the
/// operands of simple comparisons in WHERE, and the values of VALUES and SET. Every other literal
/// stays in the text, so ORDER BY 1, LIMIT, patterns and type modifiers keep their meaning.
///
/// @param types the type of each number, and 0 for each string, whose type the analyzer infers
/// @param literals the values of `$1`, `$2` and so on, as written
public record StatementTemplate(String text, List<Integer> types, List<Constant> literals) {
    /// Statements with more literals rarely repeat their form.
    private static final int LITERALS_MAX = 200;

    /// Every number with at most this many characters fits a `bigint`.
    private static final int BIGINT_LENGTH = 18;

    private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");
    private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "||");

    /// Returns null if the statement has no such literal, or has another form.
    public static @Nullable StatementTemplate of(StatementSource source) {
        var found = new ArrayList<AConst>();
        return collect(source.statement(), found) && found.size() <= LITERALS_MAX
                ? replace(found, source.text(), source.raw().from(), source.raw().to())
                : null;
    }

    /// Adds the literals in the order of the text. Returns whether the statement has a known form.
    private static boolean collect(Statement statement, List<AConst> found) {
        return switch (statement) {
            case SelectStmt select ->
                    select.fromClause().size() == 1
                            && collectCondition(select.whereClause(), found);
            case InsertStmt insert when insert.selectStmt() != null -> {
                for (var row : insert.selectStmt().valuesLists()) {
                    row.forEach(value -> collectLiteral(value, found));
                }
                yield true;
            }
            case UpdateStmt update -> {
                update.targetList().forEach(target -> collectAssigned(target.val(), found));
                yield update.fromClause().isEmpty()
                        && collectCondition(update.whereClause(), found);
            }
            case DeleteStmt delete ->
                    delete.usingClause().isEmpty() && collectCondition(delete.whereClause(), found);
            default -> false;
        };
    }

    private static void collectAssigned(@Nullable Expression value, List<AConst> found) {
        boolean changesColumn =
                value instanceof AExpr call
                        && isOperator(call, ARITHMETIC)
                        && call.lexpr() instanceof ColumnRef;
        collectLiteral(changesColumn && value instanceof AExpr call ? call.rexpr() : value, found);
    }

    /// Accepts only conditions that cannot fail, since a plan may test them in any order.
    private static boolean collectCondition(@Nullable Expression condition, List<AConst> found) {
        return switch (condition) {
            case Expression.BoolExpr and when and.boolop() == Expression.BoolExprType.AND -> {
                boolean isKnown = true;
                for (var part : and.args()) {
                    isKnown = isKnown && collectCondition(part, found);
                }
                yield isKnown;
            }
            case AExpr call when call.lexpr() instanceof ColumnRef -> collectOperands(call, found);
            case Expression.NullTest test -> test.arg() instanceof ColumnRef;
            case ColumnRef _ -> true;
            case null, default -> false;
        };
    }

    private static boolean collectOperands(AExpr call, List<AConst> found) {
        if (!(call.rexpr() instanceof Expression.ExprList list)) {
            return isOperator(call, COMPARISONS) && collectLiteral(call.rexpr(), found);
        }
        boolean isKnown = call.kind() == Expression.AExprKind.IN;
        for (var item : list.items()) {
            isKnown = isKnown && collectLiteral(item, found);
        }
        return isKnown;
    }

    private static boolean isOperator(AExpr call, Set<String> names) {
        return call.kind() == Expression.AExprKind.OP && names.contains(call.name().getFirst());
    }

    /// Returns whether the value is a literal, with or without a cast.
    private static boolean collectLiteral(@Nullable Expression value, List<AConst> found) {
        var bare = value instanceof Expression.TypeCast cast ? cast.arg() : value;
        if (!(bare instanceof AConst literal)) {
            return false;
        }
        // No parameter may follow a type's name, as in DATE '2030-01-01'.
        if (!(value instanceof Expression.TypeCast cast)
                || cast.typeName().location() > literal.location()) {
            found.add(literal);
        }
        return true;
    }

    private static @Nullable StatementTemplate replace(
            List<AConst> found, String text, int from, int to) {
        var template = new StringBuilder();
        var types = new ArrayList<Integer>(found.size());
        var literals = new ArrayList<Constant>(found.size());
        int copied = from;
        for (var literal : found) {
            var spelling = spelling(literal.val());
            int start = literal.location();
            if (spelling != null && start >= copied && text.startsWith(spelling, start)) {
                if (!copy(text, copied, start, template)) {
                    return null;
                }
                types.add(type(literal.val()));
                literals.add(literal.val());
                template.append(" $").append(literals.size()).append(' ');
                copied = start + spelling.length();
            }
        }
        return literals.isEmpty() || !copy(text, copied, to, template)
                ? null
                : new StatementTemplate(template.toString(), types, literals);
    }

    /// Returns false if the part may have a parameter of the client's own.
    private static boolean copy(String text, int from, int to, StringBuilder template) {
        template.append(text, from, to);
        return text.indexOf('$', from, to) < 0;
    }

    /// Returns the usual spelling of a literal, or null if the literal stays in the text. So does a
    /// literal that the client has spelled otherwise, such as `E'\n'`.
    private static @Nullable String spelling(Constant literal) {
        return switch (literal) {
            case Constant.IntegerValue _ -> literal.text();
            case Constant.FloatValue(var digits) when digits.contains(".") || isBigint(digits) ->
                    digits;
            case Constant.StringValue(var text) -> "'" + text.replace("'", "''") + "'";
            default -> null;
        };
    }

    private static int type(Constant literal) {
        return switch (literal) {
            case Constant.IntegerValue _ -> Oids.INT4;
            case Constant.FloatValue(var digits) -> isBigint(digits) ? Oids.INT8 : Oids.NUMERIC;
            default -> 0;
        };
    }

    private static boolean isBigint(String number) {
        if (number.length() > BIGINT_LENGTH
                || !number.chars().allMatch(c -> c == '-' || (c >= '0' && c <= '9'))) {
            return false;
        }
        long value = Long.parseLong(number);
        return value != (int) value;
    }
}
