package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.path.JsonPath.*;
import dev.mainstay.sql.type.json.path.PathLexer.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses a jsonpath. Predicates and expressions share one grammar, and [#isPredicate] then detects
/// either in the wrong position.
final class PathParser {

    private static final Map<String, Operator> COMPARISONS =
            Map.of(
                    "==", Operator.EQUAL,
                    "!=", Operator.NOT_EQUAL,
                    "<", Operator.LESS,
                    ">", Operator.GREATER,
                    "<=", Operator.LESS_OR_EQUAL,
                    ">=", Operator.GREATER_OR_EQUAL);

    private final PathLexer lexer;
    private final boolean isLimited;
    private int depth;
    private int signs;
    private int filters;
    private int subscripts;
    private boolean hasKeyValue;

    private PathParser(String input, boolean isLimited) {
        lexer = new PathLexer(input);
        this.isLimited = isLimited;
    }

    static JsonPath parse(String input) {
        var tree = parse(input, true);
        PathDepth.check(tree.root());
        return new JsonPath(tree);
    }

    /// Parses a path from storage, however deep it is.
    static JsonPath.Tree parseStored(String input) {
        return parse(input, false);
    }

    private static JsonPath.Tree parse(String input, boolean isLimited) {
        var parser = new PathParser(input, isLimited);
        parser.lexer.next();
        boolean isStrict = parser.lexer.isKeyword("strict");
        if (isStrict || parser.lexer.isKeyword("lax")) {
            parser.lexer.next();
        }
        if (parser.lexer.kind() == Kind.END) {
            if (input.isBlank()) {
                throw SqlErrors.invalidText(
                        "invalid input syntax for type jsonpath: \"" + input + "\"");
            }
            throw parser.lexer.syntaxError();
        }
        var root = parser.or();
        if (parser.lexer.kind() != Kind.END) {
            throw parser.lexer.syntaxError();
        }
        return new JsonPath.Tree(!isStrict, root, parser.hasKeyValue);
    }

    static boolean isPredicate(Node node) {
        return switch (node) {
            case Binary binary -> binary.operator().priority <= Operator.EQUAL.priority;
            case Not _, IsUnknown _, Exists _, LikeRegex _ -> true;
            default -> false;
        };
    }

    private Node predicate(Node node) {
        if (!isPredicate(node)) {
            throw lexer.syntaxError();
        }
        return node;
    }

    private Node expression(Node node) {
        if (isPredicate(node)) {
            throw lexer.syntaxError();
        }
        return node;
    }

    /// Counts a level of recursion. Parentheses and signs are counted apart, because `-(…)` is one
    /// level of the tree.
    private int deeper(int levels) {
        return isLimited ? Nesting.JSON_PATH.check(levels + 1) : levels + 1;
    }

    private Node or() {
        depth = deeper(depth);
        var left = and();
        while (lexer.is("||")) {
            predicate(left);
            lexer.next();
            left = new Binary(Operator.OR, left, predicate(and()));
        }
        depth--;
        return left;
    }

    private Node and() {
        var left = comparison();
        while (lexer.is("&&")) {
            predicate(left);
            lexer.next();
            left = new Binary(Operator.AND, left, predicate(comparison()));
        }
        return left;
    }

    private Node comparison() {
        var left = sum();
        var operator = lexer.kind() == Kind.SYMBOL ? COMPARISONS.get(lexer.text()) : null;
        if (operator != null) {
            expression(left);
            lexer.next();
            return new Binary(operator, left, expression(sum()));
        }
        if (lexer.isKeyword("starts")) {
            expression(left);
            lexer.next();
            expectKeyword("with");
            return new Binary(Operator.STARTS_WITH, left, initial());
        }
        if (lexer.isKeyword("like_regex")) {
            expression(left);
            lexer.next();
            return likeRegex(left);
        }
        return left;
    }

    private void expectKeyword(String keyword) {
        if (!lexer.isKeyword(keyword)) {
            throw lexer.syntaxError();
        }
        lexer.next();
    }

    private void expect(String symbol) {
        if (!lexer.is(symbol)) {
            throw lexer.syntaxError();
        }
        lexer.next();
    }

    private String string() {
        if (lexer.kind() != Kind.STRING) {
            throw lexer.syntaxError();
        }
        var text = lexer.text();
        lexer.next();
        return text;
    }

    private Node initial() {
        var text = lexer.text();
        if (lexer.kind() == Kind.VARIABLE) {
            lexer.next();
            return new Variable(text);
        }
        return new Literal(new Json.Text(string()));
    }

    private Node likeRegex(Node argument) {
        var pattern = string();
        var flags = "";
        if (lexer.isKeyword("flag")) {
            lexer.next();
            flags = string();
        }
        return new LikeRegex(argument, pattern, RegexFlags.check(pattern, flags));
    }

    private Node sum() {
        var left = product();
        while (lexer.is("+") || lexer.is("-")) {
            var operator = lexer.is("+") ? Operator.ADD : Operator.SUBTRACT;
            expression(left);
            lexer.next();
            left = new Binary(operator, left, expression(product()));
        }
        return left;
    }

    private Node product() {
        var left = sign();
        while (lexer.is("*") || lexer.is("/") || lexer.is("%")) {
            var operator =
                    lexer.is("*")
                            ? Operator.MULTIPLY
                            : lexer.is("/") ? Operator.DIVIDE : Operator.MODULO;
            expression(left);
            lexer.next();
            left = new Binary(operator, left, expression(sign()));
        }
        return left;
    }

    private Node sign() {
        boolean isMinus = lexer.is("-");
        if (!isMinus && !lexer.is("+")) {
            return chain();
        }
        signs = deeper(signs);
        lexer.next();
        var argument = expression(sign());
        signs--;
        if (argument instanceof Literal(Json.Numeral(var number))) {
            return isMinus ? new Literal(new Json.Numeral(number.negate())) : argument;
        }
        return new Sign(isMinus, argument);
    }

    private Node chain() {
        if (lexer.is("!")) {
            lexer.next();
            boolean isDelimited = lexer.is("(") || lexer.isKeyword("exists");
            if (!isDelimited) {
                throw lexer.syntaxError();
            }
            return new Not(predicate(primary()));
        }
        var head = primary();
        var steps = new CheckedList<Step>();
        for (var step = step(); step != null; step = step()) {
            steps.add(step);
        }
        return steps.isEmpty() ? head : new Chain(head, List.copyOf(steps));
    }

    private Node primary() {
        var text = lexer.text();
        return switch (lexer.kind()) {
            case STRING -> passed(new Literal(new Json.Text(text)));
            case INTEGER, NUMBER -> {
                Codec codec = Types.get(Oids.NUMERIC).codec();
                var number = (Numeric) codec.parse(text, -1, Formats.DEFAULT);
                yield passed(new Literal(new Json.Numeral(number)));
            }
            case VARIABLE -> passed(new Variable(text));
            case WORD -> word();
            case SYMBOL, END -> symbol();
        };
    }

    private Node passed(Node node) {
        lexer.next();
        return node;
    }

    private Node word() {
        if (lexer.isKeyword("exists")) {
            lexer.next();
            expect("(");
            var argument = expression(or());
            expect(")");
            return new Exists(argument);
        }
        Node node;
        if (lexer.isKeyword("null")) {
            node = new Literal(Json.Null.VALUE);
        } else if (lexer.isKeyword("true") || lexer.isKeyword("false")) {
            node = new Literal(Json.of(lexer.isKeyword("true")));
        } else if (lexer.isKeyword("last")) {
            if (subscripts == 0) {
                throw SqlErrors.syntax("LAST is allowed only in array subscripts");
            }
            node = Place.LAST;
        } else {
            throw lexer.syntaxError();
        }
        lexer.next();
        return node;
    }

    private Node symbol() {
        if (lexer.is("$")) {
            lexer.next();
            return Place.ROOT;
        }
        if (lexer.is("@")) {
            if (filters == 0) {
                throw SqlErrors.syntax("@ is not allowed in root expressions");
            }
            lexer.next();
            return Place.CURRENT;
        }
        expect("(");
        var inner = or();
        expect(")");
        if (isPredicate(inner) && lexer.isKeyword("is")) {
            lexer.next();
            expectKeyword("unknown");
            return new IsUnknown(inner);
        }
        return inner;
    }

    private @Nullable Step step() {
        if (lexer.is(".")) {
            lexer.next();
            return member();
        }
        if (lexer.is("[")) {
            lexer.next();
            return elements();
        }
        if (lexer.is("?")) {
            lexer.next();
            expect("(");
            filters++;
            var predicate = predicate(or());
            filters--;
            expect(")");
            return new Filter(predicate);
        }
        return null;
    }

    private Step member() {
        if (lexer.is("*")) {
            lexer.next();
            return Every.KEY;
        }
        if (lexer.is("**")) {
            lexer.next();
            return levels();
        }
        var name = lexer.text();
        boolean isWord = lexer.kind() == Kind.WORD;
        if (!isWord && lexer.kind() != Kind.STRING) {
            throw lexer.syntaxError();
        }
        lexer.next();
        return isWord && lexer.is("(") ? method(name) : new Key(name);
    }

    private Step method(String name) {
        var lower = name.toLowerCase(Locale.ROOT);
        if (lower.equals("datetime")) {
            lexer.next();
            var template = lexer.kind() == Kind.STRING ? string() : null;
            expect(")");
            return new DateTime(template);
        }
        for (var method : Method.values()) {
            if (method.name().toLowerCase(Locale.ROOT).equals(lower)) {
                lexer.next();
                expect(")");
                hasKeyValue |= method == Method.KEYVALUE;
                return method;
            }
        }
        return ConversionParser.read(lexer, lower);
    }

    private Step levels() {
        if (!lexer.is("{")) {
            return new Levels(0, JsonPath.LAST_LEVEL);
        }
        lexer.next();
        int first = level();
        int last = first;
        if (lexer.isKeyword("to")) {
            lexer.next();
            last = level();
        }
        expect("}");
        return new Levels(first, last);
    }

    private int level() {
        if (lexer.isKeyword("last")) {
            lexer.next();
            return JsonPath.LAST_LEVEL;
        }
        if (lexer.kind() != Kind.INTEGER) {
            throw lexer.syntaxError();
        }
        var text = lexer.text();
        lexer.next();
        return text.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(text);
    }

    private Step elements() {
        if (lexer.is("*")) {
            lexer.next();
            expect("]");
            return Every.ELEMENT;
        }
        subscripts++;
        var ranges = new CheckedList<Range>();
        do {
            if (!ranges.isEmpty()) {
                lexer.next();
            }
            var from = expression(or());
            Node to = null;
            if (lexer.isKeyword("to")) {
                lexer.next();
                to = expression(or());
            }
            ranges.add(new Range(from, to));
        } while (lexer.is(","));
        subscripts--;
        expect("]");
        return new Elements(List.copyOf(ranges));
    }
}
