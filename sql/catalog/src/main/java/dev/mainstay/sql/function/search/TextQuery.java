package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.sql.type.search.QueryParser;
import dev.mainstay.sql.type.search.QueryPart;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Turns a user's text into a tsquery: `to_tsquery` and its three relatives.
///
/// Results are cached, because a call with a parameter or with the default configuration is no
/// constant, and so is repeated for each row.
final class TextQuery {

    enum Syntax {
        STANDARD,
        PLAIN,
        PHRASE,
        WEB
    }

    private record Call(SearchConfiguration configuration, Syntax syntax, String text) {}

    private static final BoundedCache<Call, TsQuery> CACHE = new BoundedCache<>(8 << 20);

    private final Env env;
    private final SearchConfiguration configuration;
    private final TsQuery.Operator operator;

    /// The part for the operand that is being parsed, and the stop words since its last lexeme.
    private @Nullable QueryPart part;

    private int stopWords;

    private TextQuery(Env env, SearchConfiguration configuration, TsQuery.Operator operator) {
        this.env = env;
        this.configuration = configuration;
        this.operator = operator;
    }

    static TsQuery of(Env env, SearchConfiguration configuration, Syntax syntax, String text) {
        var call = new Call(configuration, syntax, text);
        var query = CACHE.get(call);
        if (query == null) {
            query = parse(env, call);
            // An empty query gives a notice each time.
            if (query.root() != null) {
                CACHE.put(call, query, 2L * text.length() + ValueSize.of(query));
            }
        }
        return query;
    }

    private static TsQuery parse(Env env, Call call) {
        var words =
                new TextQuery(
                        env,
                        call.configuration,
                        call.syntax == Syntax.PLAIN
                                ? TsQuery.Operator.AND
                                : TsQuery.Operator.PHRASE);
        var query =
                switch (call.syntax) {
                    case STANDARD -> QueryParser.standard(call.text, words::lexemes);
                    case WEB -> QueryParser.web(call.text, words::lexemes);
                    case PLAIN, PHRASE ->
                            call.text.isEmpty()
                                    ? null
                                    : words.lexemes(new TsQuery.Operand(call.text, 0, false));
                };
        if (query == null) {
            env.sendNotice(
                    Notice.notice(
                            "text-search query doesn't contain lexemes: \"" + call.text + "\""));
        } else if (query.node() == null) {
            env.sendNotice(
                    Notice.notice(
                            "text-search query contains only stop words or doesn't contain lexemes,"
                                    + " ignored"));
        }
        return query == null ? TsQuery.EMPTY : query.toQuery();
    }

    /// Replaces an operand by its lexemes, each with the operand's weights and prefix mark.
    private QueryPart lexemes(TsQuery.Operand operand) {
        part = null;
        configuration.parse(
                env,
                operand.lexeme(),
                (token, lexeme) -> {
                    if (lexeme != null && lexeme.isEmpty()) {
                        stopWords++;
                    } else if (lexeme != null) {
                        var next = withLexeme(operand, lexeme);
                        var other = configuration.otherLexeme(operand.lexeme(), token);
                        if (other != null && !other.equals(lexeme)) {
                            next = next.join(TsQuery.Operator.OR, 0, withLexeme(operand, other));
                        }
                        // A greater distance would not be accepted as input again.
                        int distance = Math.min(1 + stopWords, TsVector.POSITION_MAX - 1);
                        part = part == null ? next : part.join(operator, distance, next);
                        stopWords = 0;
                    }
                });
        return Objects.requireNonNullElse(part, QueryPart.STOP_WORD);
    }

    private static QueryPart withLexeme(TsQuery.Operand operand, String lexeme) {
        return QueryPart.of(new TsQuery.Operand(lexeme, operand.weights(), operand.isPrefix()));
    }
}
