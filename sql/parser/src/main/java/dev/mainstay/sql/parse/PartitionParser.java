package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PartitionStrategy;
import dev.mainstay.sql.ast.TableElement.PartitionBoundSpec;
import dev.mainstay.sql.ast.TableElement.PartitionElem;
import dev.mainstay.sql.ast.TableElement.PartitionSpec;
import dev.mainstay.sql.error.SqlErrors;
import java.util.List;

/// Parses PARTITION BY, and partition bounds.
final class PartitionParser {

    private PartitionParser() {}

    static PartitionSpec specification(Tokens t) {
        t.expect(PARTITION, BY);
        var strategy = NameParser.column(t);
        var elements =
                t.inParentheses(() -> {
                    var at = t.location();
                    var key = IndexParser.key(t);
                    var collation = t.accept(COLLATE) ? NameParser.any(t) : List.<String>of();
                    var operators = t.peek().isColumnName() ? NameParser.any(t) : List.<String>of();
                    return new PartitionElem(key.name(), key.expr(), collation, operators, at);
                });
        return new PartitionSpec(strategy, elements);
    }

    /// `FOR VALUES …` or DEFAULT.
    static PartitionBoundSpec bound(Tokens t) {
        var location = t.location();
        if (t.accept(DEFAULT)) {
            return new PartitionBoundSpec(
                    PartitionStrategy.NONE, true, 0, 0, List.of(), List.of(), List.of(), location);
        }
        t.expect(FOR, VALUES);
        var at = t.location();
        if (t.accept(WITH)) {
            return hash(t, at);
        }
        if (t.accept(IN)) {
            return new PartitionBoundSpec(
                    PartitionStrategy.LIST, false, 0, 0, values(t), List.of(), List.of(), at);
        }
        t.expect(FROM);
        var lower = values(t);
        t.expect(TO);
        return new PartitionBoundSpec(
                PartitionStrategy.RANGE, false, 0, 0, List.of(), lower, values(t), at);
    }

    private static List<Expression> values(Tokens t) {
        t.expect(LPAREN);
        var values = ExpressionParser.list(t);
        t.expect(RPAREN);
        return values;
    }

    private static PartitionBoundSpec hash(Tokens t, int location) {
        t.expect(LPAREN);
        var modulus = -1;
        var remainder = -1;
        do {
            var at = t.location();
            var name = NameParser.notReserved(t);
            var value = TypeNameParser.integer(t);
            var isModulus = name.equals("modulus");
            if (!isModulus && !name.equals("remainder")) {
                throw Tokens.error(
                        "unrecognized hash partition bound specification \"" + name + "\"", at);
            }
            if ((isModulus ? modulus : remainder) != -1) {
                throw SqlErrors.duplicateObject(
                                name + " for hash partition provided more than once")
                        .at(at + 1);
            }
            modulus = isModulus ? value : modulus;
            remainder = isModulus ? remainder : value;
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        if (modulus == -1 || remainder == -1) {
            throw Tokens.error(
                    (modulus == -1 ? "modulus" : "remainder")
                            + " for hash partition must be specified",
                    -1);
        }
        return new PartitionBoundSpec(
                PartitionStrategy.HASH,
                false,
                modulus,
                remainder,
                List.of(),
                List.of(),
                List.of(),
                location);
    }
}
