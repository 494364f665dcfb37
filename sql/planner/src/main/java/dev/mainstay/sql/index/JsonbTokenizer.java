package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.path.JsonPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// A token for each scalar of a jsonb value: the scalar's hash, then the hash of the keys that lead
/// to it. Arrays on the way do not count, as containment and lax paths look into them.
///
/// @param hasKeys true for `jsonb_ops`, which also has such a token for each key
record JsonbTokenizer(boolean hasKeys) implements Tokenizer {

    private static final int SCALAR = 1;
    private static final int KEY = 2;
    private static final KeyEncoder ENCODER = TokenBytes.encoder(Types.get(Oids.JSONB));

    /// A place in a document.
    ///
    /// @param isKnown false behind a wildcard
    private record Place(long hash, boolean isKnown) {
        static final Place ROOT = new Place(TokenBytes.HASH_SEED, true);
        static final Place ANY = new Place(0, false);

        Place child(String key) {
            return new Place(TokenBytes.hash(hash, key), isKnown);
        }

        byte[] token(KeyBuilder item) {
            return item.int8(hash).toByteArray();
        }

        TokenQuery find(KeyBuilder item) {
            return isKnown ? new Token(token(item)) : TokenQuery.prefixed(item.toByteArray());
        }
    }

    private static KeyBuilder key(String key) {
        return new KeyBuilder().int1(KEY).int8(TokenBytes.hash(TokenBytes.HASH_SEED, key));
    }

    private static KeyBuilder scalar(Json scalar) {
        return new KeyBuilder()
                .int1(SCALAR)
                .int8(TokenBytes.hash(TokenBytes.HASH_SEED, TokenBytes.of(ENCODER, scalar)));
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        tokens((Json) value, Place.ROOT, to);
    }

    private void tokens(Json value, Place place, Consumer<byte[]> to) {
        Interrupts.check();
        if (value instanceof Json.Members members) {
            var keys = members.keys();
            var values = members.values();
            for (int i = 0; i < keys.length; i++) {
                if (hasKeys) {
                    to.accept(place.token(key(keys[i])));
                }
                tokens(values[i], place.child(keys[i]), to);
            }
        } else if (value instanceof Json.Array(var elements)) {
            for (var element : elements) {
                tokens(element, place, to);
            }
        } else {
            to.accept(place.token(scalar(value)));
        }
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var parts = new ArrayList<TokenQuery>();
        switch (operator) {
            case "@>" -> {
                tokens(operand, token -> parts.add(new Token(token)));
                // A scalar's token implies those of the keys above it, which are more common.
                if (parts.stream().anyMatch(JsonbTokenizer::isScalar)) {
                    parts.removeIf(part -> !isScalar(part));
                }
            }
            case "?" -> parts.add(exists((String) operand));
            case "?|", "?&" -> {
                for (var key : ((PgArray) operand).elements()) {
                    Interrupts.check();
                    if (key != null) {
                        parts.add(exists((String) key));
                    }
                }
            }
            case "@?" -> follow(((JsonPath) operand).root(), null, parts);
            case "@@" -> parts.add(whereTrue(((JsonPath) operand).root(), null));
            default -> {}
        }
        return operator.equals("?|") ? TokenQuery.or(parts) : TokenQuery.and(parts);
    }

    private static boolean isScalar(TokenQuery query) {
        return query instanceof Token(var bytes) && bytes[0] == SCALAR;
    }

    private static TokenQuery exists(String key) {
        return TokenQuery.or(
                List.of(Place.ROOT.find(key(key)), Place.ROOT.find(scalar(new Json.Text(key)))));
    }

    /// Returns the documents for which a predicate of a path can be true.
    ///
    /// @param current the place of `@`, or null if it is no part of the document
    private TokenQuery whereTrue(JsonPath.Node predicate, @Nullable Place current) {
        Interrupts.check();
        var needs = new ArrayList<TokenQuery>();
        switch (predicate) {
            case JsonPath.Binary(var operator, var left, var right)
                    when operator == JsonPath.Operator.AND || operator == JsonPath.Operator.OR -> {
                var both = List.of(whereTrue(left, current), whereTrue(right, current));
                needs.add(
                        operator == JsonPath.Operator.AND
                                ? TokenQuery.and(both)
                                : TokenQuery.or(both));
            }
            case JsonPath.Binary(var operator, var left, var right) -> {
                boolean isLeftLiteral = left instanceof JsonPath.Literal;
                var place = follow(isLeftLiteral ? right : left, current, needs);
                if (operator == JsonPath.Operator.EQUAL
                        && place != null
                        && (isLeftLiteral ? left : right) instanceof JsonPath.Literal(var value)) {
                    needs.add(place.find(scalar(value)));
                }
            }
            case JsonPath.Exists(var path) -> follow(path, current, needs);
            case JsonPath.LikeRegex(var path, _, _) -> follow(path, current, needs);
            default -> follow(predicate, current, needs);
        }
        return TokenQuery.and(needs);
    }

    /// Adds what a document needs for a path to yield an item. Returns the place of the items, or
    /// null if they are computed.
    private @Nullable Place follow(
            JsonPath.Node path, @Nullable Place current, List<TokenQuery> needs) {
        if (!(path instanceof JsonPath.Chain(var head, var steps))) {
            return path == JsonPath.Place.ROOT
                    ? Place.ROOT
                    : path == JsonPath.Place.CURRENT ? current : null;
        }
        var place = follow(head, current, needs);
        for (var step : steps) {
            Interrupts.check();
            if (place == null) {
                break;
            }
            switch (step) {
                case JsonPath.Key(var name) -> {
                    if (hasKeys) {
                        needs.add(place.find(key(name)));
                    }
                    place = place.child(name);
                }
                case JsonPath.Filter(var predicate) -> needs.add(whereTrue(predicate, place));
                case JsonPath.Every every ->
                        place = every == JsonPath.Every.KEY ? Place.ANY : place;
                case JsonPath.Levels _ -> place = Place.ANY;
                case JsonPath.Elements _ -> {}
                case JsonPath.Method _, JsonPath.DateTime _, JsonPath.Conversion _ -> place = null;
            }
        }
        return place;
    }
}
