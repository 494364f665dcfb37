package dev.mainstay.sql.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.BoolExpr;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.TypeCast;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.Statement.UnsupportedStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ParserTest {

    /// What a refused text answers: text | position | message.
    private static final String REFUSED =
            """
            selec 1 | 1 | syntax error at or near "selec"
            select a from | 14 | syntax error at end of input
            select a = b = c | 14 | syntax error at or near "="
            select 'abc | 8 | unterminated quoted string at or near "'abc"
            select "" | 8 | zero-length delimited identifier at or near \"""\"
            select 1 /* a | 10 | unterminated /* comment at or near "/* a"
            select 12ab | 8 | trailing junk after numeric literal at or near "12ab"
            select $1a | 8 | trailing junk after parameter at or near "$1a"
            select f(1)[1] | 12 | syntax error at or near "["
            select a.*.b from t | 14 | improper use of "*" at or near "from"
            select 1 limit 1, 2 | 10 | LIMIT #,# syntax is not supported
            select 1 from a.b.c.d | 15 | improper qualified name (too many dotted names): a.b.c.d
            (select 1 order by 1) order by 2 | 32 | multiple ORDER BY clauses not allowed
            create table t (a int primary) | 30 | syntax error at or near ")"
            create table t (a int deferrable) | 23 | misplaced DEFERRABLE clause
            create foo | 8 | syntax error at or near "foo"
            create role public | 13 | role name "public" is reserved
            select e'\\u00' | 10 | invalid Unicode escape
            select u&'a' uescape 'ab' | 22 | invalid Unicode escape character at or near "'ab'"
            """;

    private static Expression expression(String text) {
        return Parser.parseExpression(text);
    }

    /// The expression with all its operators in parentheses.
    private static String shape(@Nullable Expression expression) {
        return switch (expression) {
            case null -> "";
            case AExpr e when e.lexpr() == null ->
                    "(" + e.name().getLast() + shape(e.rexpr()) + ")";
            case AExpr e ->
                    "("
                            + shape(e.lexpr())
                            + " "
                            + e.name().getLast()
                            + " "
                            + shape(e.rexpr())
                            + ")";
            case BoolExpr e -> {
                var parts = e.args().stream().map(ParserTest::shape).toList();
                yield e.boolop() + parts.toString();
            }
            case TypeCast e -> shape(e.arg()) + "::" + e.typeName().names().getLast();
            case Expression.NullTest e -> "(" + shape(e.arg()) + " is null)";
            case Expression.ExprList e ->
                    e.items().stream().map(ParserTest::shape).toList().toString();
            case FuncCall e ->
                    e.funcname().getLast() + e.args().stream().map(ParserTest::shape).toList();
            case AConst e -> e.val().text();
            case ColumnRef e -> String.join(".", e.fields());
            default -> expression.getClass().getSimpleName();
        };
    }

    @Test
    void operators_bind_asPostgresLetsThem() {
        assertThat(shape(expression("a + b * c ^ d"))).isEqualTo("(a + (b * (c ^ d)))");
        assertThat(shape(expression("a - b - c"))).isEqualTo("((a - b) - c)");
        assertThat(shape(expression("2 ^ 3 ^ 2"))).isEqualTo("((2 ^ 3) ^ 2)");
        assertThat(shape(expression("-a::int"))).isEqualTo("(-a::int4)");
        assertThat(shape(expression("-2 ^ 2"))).isEqualTo("(-2 ^ 2)");
        assertThat(shape(expression("a || b = c || d"))).isEqualTo("((a || b) = (c || d))");
        assertThat(shape(expression("a = b is null"))).isEqualTo("((a = b) is null)");
        assertThat(shape(expression("a < b in (1, 2)"))).isEqualTo("(a < (b = [1, 2]))");
        assertThat(shape(expression("not a = b and c or d")))
                .isEqualTo("OR[AND[NOT[(a = b)], c], d]");
        assertThat(shape(expression("a = not b = c"))).isEqualTo("(a = NOT[(b = c)])");
        assertThat(shape(expression("a between 1 and 2 and b")))
                .isEqualTo("AND[(a BETWEEN [1, 2]), b]");
        assertThat(shape(expression("a @> b + c"))).isEqualTo("(a @> (b + c))");
        assertThat(shape(expression("@ a + b"))).isEqualTo("(@(a + b))");
    }

    @Test
    void specialForms_become_functionsOfPgCatalog() {
        assertThat(shape(expression("extract(year from a)"))).isEqualTo("extract[year, a]");
        assertThat(shape(expression("substring(a from 2 for 3)"))).isEqualTo("substring[a, 2, 3]");
        assertThat(shape(expression("trim(leading 'x' from a)"))).isEqualTo("ltrim[a, x]");
        assertThat(shape(expression("position('x' in a)"))).isEqualTo("position[a, x]");
        assertThat(shape(expression("a at time zone 'utc'"))).isEqualTo("timezone[utc, a]");
        assertThat(shape(expression("a like b escape c"))).isEqualTo("(a ~~ like_escape[b, c])");
    }

    @Test
    void literals_keep_theirValue() {
        assertThat(shape(expression("e'a\\tb\\x41\\u00e9'"))).isEqualTo("a\tbAé");
        assertThat(shape(expression("'it''s'"))).isEqualTo("it's");
        assertThat(shape(expression("'a'\n  'b'"))).isEqualTo("ab");
        assertThat(shape(expression("$x$a'b$x$"))).isEqualTo("a'b");
        assertThat(shape(expression("u&'d\\0061t\\+000061'"))).isEqualTo("data");
        assertThat(shape(expression("2147483648"))).isEqualTo("2147483648");
        assertThat(expression("-5")).isEqualTo(new AConst(new IntegerValue(-5), 0));
        assertThat(shape(expression("interval '1' day"))).isEqualTo("1::interval");
    }

    @Test
    void names_are_foldedAndCut() {
        assertThat(shape(expression("Abc.\"Def\""))).isEqualTo("abc.Def");
        assertThat(shape(expression("ä".repeat(40)))).isEqualTo("ä".repeat(31));
    }

    @Test
    void parse_fails_withTheWordsAndThePlaceOfPostgres() {
        REFUSED.lines()
                .forEach(line -> {
                    var parts = line.split(" \\| ", 3);
                    var e = catchThrowableOfType(SqlException.class, () -> Parser.parse(parts[0]));
                    assertThat(e).as(parts[0]).hasMessage(parts[2]);
                    assertThat(e.fields().position())
                            .as(parts[0])
                            .isEqualTo(Integer.parseInt(parts[1]));
                });
    }

    @Test
    void parse_finds_eachStatement() {
        var statements = Parser.parse(";select 1; ; create rule abc as on insert to bcd;\nbegin");
        assertThat(statements).hasSize(3);
        assertThat(statements.get(1).stmt()).isEqualTo(new UnsupportedStmt("CREATE RULE"));
        assertThat(statements.get(2).from()).isEqualTo(50);
        assertThat(statements.get(2).to()).isEqualTo(55);
    }

    @Test
    void words_name_columns_whereNothingElseFits() {
        var select = (SelectStmt) Parser.parse("select 1 is, 2 at, 3 and").getFirst().stmt();
        assertThat(select.targetList()).extracting("name").containsExactly("is", "at", "and");
    }

    @Test
    void deepNesting_is_refused_andLongChainsAreNot() {
        var deep = "select " + "(".repeat(100_000) + "1" + ")".repeat(100_000);
        assertThatThrownBy(() -> Parser.parse(deep))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX));
        assertThat(Parser.parse("select 1" + " + 1".repeat(100_000))).hasSize(1);
        assertThat(Parser.parse("select 1 where true" + " or true".repeat(100_000))).hasSize(1);
    }
}
