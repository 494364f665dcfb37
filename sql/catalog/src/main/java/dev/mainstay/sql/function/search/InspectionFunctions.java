package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The functions that show single steps of text search: `ts_parse`, `ts_lexize`, `ts_debug` and
/// `unaccent`; and `ts_stat`, which counts the lexemes of many vectors.
final class InspectionFunctions {

    private static final int UNACCENT_DICTIONARY = 2_000_006_005;

    private InspectionFunctions() {}

    static void register(Builtins builtins) {
        for (var suffix : List.of("_byid", "_byname")) {
            builtins.rows("ts_token_type" + suffix, (call, a) -> tokenTypes(call.env(), a[0]))
                    .rows("ts_parse" + suffix, (call, a) -> parse(call.env(), a[0], text(a[1])));
        }
        builtins.two("ts_lexize", (call, a, b) -> lexize(call.env(), (int) int8(a), text(b)))
                .rows("#6183", (call, a) -> debug(call.env(), int8(a[0]), text(a[1])))
                .rows(
                        "#6184",
                        (call, a) ->
                                debug(
                                        call.env(),
                                        SearchConfiguration.current(call.env()),
                                        text(a[0])))
                .rows("ts_stat1", (call, a) -> statistics(call.env(), text(a[0]), ""))
                .rows("ts_stat2", (call, a) -> statistics(call.env(), text(a[0]), text(a[1])))
                .many(
                        "unaccent_dict",
                        (call, a) ->
                                unaccent(
                                        call.env(),
                                        a.length == 1 ? UNACCENT_DICTIONARY : (int) int8(a[0]),
                                        text(a[a.length - 1])));
    }

    /// Throws unless an oid or a name is that of the only parser.
    private static void checkParser(Env env, @Nullable Object parser) {
        if (parser instanceof Long oid) {
            SearchConfiguration.get(env.catalog(), Kind.PARSER, oid.intValue());
        } else if (!Ascii.lower(text(parser))
                .replace("\"", "")
                .matches("(pg_catalog\\.)?default")) {
            throw SqlErrors.undefinedObject("text search parser \"" + parser + "\" does not exist");
        }
    }

    private static Iterator<@Nullable Object> tokenTypes(Env env, @Nullable Object parser) {
        checkParser(env, parser);
        var types = types(Oids.INT4, Oids.TEXT, Oids.TEXT);
        var rows = new CheckedList<@Nullable Object>();
        for (var type : TokenType.values()) {
            rows.add(row(types, type.number(), type.alias(), type.description()));
        }
        return rows.iterator();
    }

    private static Iterator<@Nullable Object> parse(Env env, @Nullable Object name, String text) {
        checkParser(env, name);
        var types = types(Oids.INT4, Oids.TEXT);
        var rows = new CheckedList<@Nullable Object>();
        var parser = new TextParser(text, env.catalog().hasAsciiCtype());
        for (var token = parser.next(); token != null; token = parser.next()) {
            rows.add(row(types, token.type().number(), parser.text(token)));
        }
        return rows.iterator();
    }

    private static @Nullable PgArray lexize(Env env, int oid, String token) {
        var dictionary = SearchConfiguration.dictionary(env, oid);
        var lexeme = dictionary.lexize(token);
        if (lexeme == null) {
            return null;
        }
        var text = Types.get(Oids.TEXT);
        return lexeme.isEmpty() && !dictionary.isFilter()
                ? PgArray.of(text)
                : PgArray.of(text, lexeme);
    }

    private static Object unaccent(Env env, int dictionary, String text) {
        var lexemes = lexize(env, dictionary, text);
        return lexemes == null || lexemes.elements().length == 0
                ? text
                : text(lexemes.elements()[0]);
    }

    private static Iterator<@Nullable Object> debug(Env env, long regconfig, String text) {
        var mapping =
                SearchConfiguration.get(env.catalog(), Kind.CONFIGURATION, (int) regconfig)
                        .mapping();
        var types =
                types(
                        Oids.TEXT,
                        Oids.TEXT,
                        Oids.TEXT,
                        Oids.REGDICTIONARY_ARRAY,
                        Oids.REGDICTIONARY,
                        Oids.TEXT_ARRAY);
        var rows = new CheckedList<@Nullable Object>();
        var parser = new TextParser(text, env.catalog().hasAsciiCtype());
        for (var token = parser.next(); token != null; token = parser.next()) {
            var word = parser.text(token);
            var oids = mapping.getOrDefault(token.type().number(), List.of());
            var chosen =
                    oids.stream()
                            .filter(oid -> lexize(env, oid, word) != null)
                            .findFirst()
                            .or(() -> oids.stream().findFirst());
            rows.add(
                    row(
                            types,
                            token.type().alias(),
                            token.type().description(),
                            word,
                            PgArray.of(
                                    Types.get(Oids.REGDICTIONARY),
                                    oids.stream().map(Integer::toUnsignedLong).toArray()),
                            chosen.map(Integer::toUnsignedLong).orElse(null),
                            chosen.map(oid -> lexize(env, oid, word)).orElse(null)));
        }
        return rows.iterator();
    }

    /// Counts documents and occurrences. With `letters`, only positions of those weights count.
    private static Iterator<@Nullable Object> statistics(Env env, String query, String letters) {
        var weights =
                letters.chars()
                        .map(c -> VectorFunctions.weight(Character.toString(c)))
                        .filter(weight -> weight >= 0)
                        .boxed()
                        .collect(Collectors.toSet());
        var counts = new TreeMap<String, int[]>(Texts::compare);
        env.routines()
                .query(
                        query,
                        List.of(Oids.TSVECTOR),
                        "ts_stat query must return one tsvector column",
                        row -> {
                            for (int i = 0;
                                    row[0] instanceof TsVector vector && i < vector.size();
                                    i++) {
                                Interrupts.check();
                                int count =
                                        weights.isEmpty()
                                                ? Math.max(1, vector.positionCount(i))
                                                : (int)
                                                        Arrays.stream(vector.positions(i))
                                                                .filter(p ->
                                                                        weights.contains(
                                                                                TsVector.weight(p)))
                                                                .count();
                                if (count > 0) {
                                    var sums =
                                            counts.computeIfAbsent(
                                                    vector.lexeme(i), _ -> new int[2]);
                                    sums[0]++;
                                    sums[1] += count;
                                }
                            }
                        });
        var types = types(Oids.TEXT, Oids.INT4, Oids.INT4);
        var rows = new CheckedList<@Nullable Object>();
        counts.descendingMap()
                .forEach((word, sums) -> rows.add(row(types, word, sums[0], sums[1])));
        return rows.iterator();
    }

    private static List<PgType> types(int... oids) {
        return Arrays.stream(oids).mapToObj(Types::get).toList();
    }

    private static PgRecord row(List<PgType> types, @Nullable Object... fields) {
        return new PgRecord(Oids.RECORD, types, fields);
    }
}
