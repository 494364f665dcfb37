package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.TsQuery;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Registers the functions of text search. Most of those that parse a text exist twice: with a
/// configuration as their first argument, and without one.
public final class TextSearchFunctions {

    /// A function that gets its configuration apart from the other arguments.
    @FunctionalInterface
    private interface Configured {
        Object call(Env env, SearchConfiguration configuration, @Nullable Object[] arguments);
    }

    private TextSearchFunctions() {}

    public static void register(Builtins builtins) {
        VectorFunctions.register(builtins);
        QueryFunctions.register(builtins);
        Ranking.register(builtins);
        InspectionFunctions.register(builtins);
        registerVectors(builtins);
        registerQueries(builtins);
        registerHeadlines(builtins);
        builtins.zero("get_current_ts_config", call -> SearchConfiguration.current(call.env()))
                .many("tsquery_rewrite", (_, a) -> QueryRewrite.apply(a[0], a[1], a[2]))
                .two(
                        "tsquery_rewrite_query",
                        (call, a, b) -> QueryRewrite.applyAll(call.env(), a, text(b)));
    }

    private static void registerVectors(Builtins builtins) {
        add(
                builtins,
                "to_tsvector",
                "",
                (env, configuration, a) ->
                        new DocumentVector(env, configuration).add(text(a[0])).build());
        Configured json =
                (env, configuration, a) ->
                        JsonDocuments.toVector(
                                new DocumentVector(env, configuration),
                                Objects.requireNonNull(a[0]),
                                a.length > 1 && a[1] instanceof Json flags
                                        ? JsonDocuments.flags(flags)
                                        : Set.of("string"));
        for (var name : List.of("json", "jsonb", "json_string", "jsonb_string")) {
            add(builtins, name + "_to_tsvector", "", json);
        }
        builtins.two(
                        "ts_match_tq",
                        (call, a, b) -> matches(call.env(), text(a), QueryFunctions.query(b)))
                .two(
                        "ts_match_tt",
                        (call, a, b) ->
                                matches(
                                        call.env(),
                                        text(a),
                                        TextQuery.of(
                                                call.env(),
                                                current(call.env()),
                                                TextQuery.Syntax.PLAIN,
                                                text(b))));
    }

    private static boolean matches(Env env, String text, TsQuery query) {
        return QueryMatcher.matches(new DocumentVector(env, current(env)).add(text).build(), query);
    }

    private static void registerQueries(Builtins builtins) {
        Map.of(
                        "to_tsquery",
                        TextQuery.Syntax.STANDARD,
                        "plainto_tsquery",
                        TextQuery.Syntax.PLAIN,
                        "phraseto_tsquery",
                        TextQuery.Syntax.PHRASE,
                        "websearch_to_tsquery",
                        TextQuery.Syntax.WEB)
                .forEach((name, syntax) ->
                        add(
                                builtins,
                                name,
                                "",
                                (env, configuration, a) ->
                                        TextQuery.of(env, configuration, syntax, text(a[0]))));
    }

    private static void registerHeadlines(Builtins builtins) {
        for (var suffix : List.of("", "_opt")) {
            add(
                    builtins,
                    "ts_headline",
                    suffix,
                    (env, configuration, a) -> headlines(env, configuration, a).apply(text(a[0])));
            for (var name : List.of("ts_headline_json", "ts_headline_jsonb")) {
                add(
                        builtins,
                        name,
                        suffix,
                        (env, configuration, a) ->
                                JsonDocuments.mapStrings(
                                        Objects.requireNonNull(a[0]),
                                        headlines(env, configuration, a)));
            }
        }
    }

    private static UnaryOperator<String> headlines(
            Env env, SearchConfiguration configuration, @Nullable Object[] arguments) {
        var options = HeadlineOptions.parse(arguments.length > 2 ? text(arguments[2]) : "");
        var query = QueryFunctions.query(arguments[1]);
        return text ->
                new Headline(new HeadlineText(env, configuration, text, query), options).write();
    }

    private static void add(Builtins builtins, String name, String suffix, Configured function) {
        builtins.many(name + suffix, (call, a) -> function.call(call.env(), current(call.env()), a))
                .many(
                        name + "_byid" + suffix,
                        (call, a) ->
                                function.call(
                                        call.env(),
                                        SearchConfiguration.of(call.env(), a[0]),
                                        Arrays.copyOfRange(a, 1, a.length)));
    }

    private static SearchConfiguration current(Env env) {
        return SearchConfiguration.of(env, SearchConfiguration.current(env));
    }
}
