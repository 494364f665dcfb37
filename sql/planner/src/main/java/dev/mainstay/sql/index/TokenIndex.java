package dev.mainstay.sql.index;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The tokens of an index of any method but btree, over all its columns. Part of the disk format.
/// Immutable.
///
/// A token begins with the position of its column, so that each column can be searched alone. NULL
/// is the byte 0. An index such as `gist (room, during)` has the tokens of `during` a second time,
/// behind a hash of its *grouping columns*, so that one room's bookings lie together.
public final class TokenIndex {

    private static final byte[] NULL = {0};
    private static final int GROUPED = 0x40;

    private final List<Tokenizer> tokenizers = new ArrayList<>();
    private final boolean storesNulls;

    /// The positions of the grouping columns; empty if the index has no grouped tokens.
    private final List<Integer> grouping = new ArrayList<>();

    /// What a condition says about the column at a position.
    public record Term(int position, TokenQuery query) {}

    public TokenIndex(Index index, IntFunction<PgType> typeOf) {
        var method = IndexMethod.of(index.method());
        storesNulls = method.canSearchNulls() || method.isForVectors();
        for (var part : index.parts()) {
            tokenizers.add(
                    OperatorClass.of(part.operatorClass())
                            .tokenizer(base(part.type(), typeOf), part.collator(), typeOf));
        }
        for (int i = 0; method == IndexMethod.GIST && i < tokenizers.size(); i++) {
            if (isScalar(i)
                    && (!index.isExclusion()
                            || BuiltInOperators.get(index.exclusionOperators().get(i))
                                    .name()
                                    .equals("="))) {
                grouping.add(i);
            }
        }
        if (tokenizers.stream().noneMatch(TokenIndex::isGrouped)) {
            grouping.clear();
        }
    }

    public static PgType base(int oid, IntFunction<PgType> typeOf) {
        return typeOf.apply(oid).baseType(typeOf);
    }

    private static boolean isGrouped(Tokenizer tokenizer) {
        return tokenizer instanceof RangeTokenizer || tokenizer instanceof InetTokenizer;
    }

    /// Returns whether a column has one token, which is equal for equal values.
    public boolean isScalar(int position) {
        return tokenizers.get(position) instanceof ScalarTokenizer;
    }

    /// Returns the token of a column that [#isScalar].
    public byte[] token(int position, @Nullable Object value) {
        return TokenBytes.concat(
                column(position),
                value == null ? NULL : ((ScalarTokenizer) tokenizers.get(position)).token(value));
    }

    private static byte[] column(int position) {
        return new byte[] {(byte) position};
    }

    private static byte[] grouped(int position, long group) {
        return new KeyBuilder().int1(GROUPED + position).int8(group).toByteArray();
    }

    /// Passes each token of a row to `to`, possibly more than once.
    public void tokens(@Nullable Object[] values, Consumer<byte[]> to) {
        long group = TokenBytes.HASH_SEED;
        for (int position : grouping) {
            group = TokenBytes.hash(group, token(position, values[position]));
        }
        for (int i = 0; i < values.length; i++) {
            var own = column(i);
            var second =
                    grouping.isEmpty() || !isGrouped(tokenizers.get(i)) ? null : grouped(i, group);
            Consumer<byte[]> add =
                    token -> {
                        Interrupts.check();
                        to.accept(TokenBytes.concat(own, token));
                        if (second != null) {
                            to.accept(TokenBytes.concat(second, token));
                        }
                    };
            var value = values[i];
            if (value != null) {
                tokenizers.get(i).tokens(value, add);
            } else if (storesNulls || isScalar(i)) {
                add.accept(NULL);
            }
        }
    }

    /// Returns the query of one column for `column operator operand`, for a [Term].
    ///
    /// @param settings returns the value of a numeric setting
    public TokenQuery query(
            int position,
            String operator,
            @Nullable Object operand,
            ToDoubleFunction<String> settings) {
        return operand == null
                ? TokenQuery.none()
                : tokenizers.get(position).query(operator, operand, settings);
    }

    /// Returns the query of a column for IS NULL, for a [Term].
    public static TokenQuery nulls() {
        return new Token(NULL);
    }

    /// Returns the query that finds the rows for which all terms hold.
    public TokenQuery query(List<Term> terms) {
        var queries = new ArrayList<TokenQuery>();
        for (int i = 0; i < tokenizers.size(); i++) {
            int position = i;
            var own =
                    terms.stream()
                            .filter(term -> term.position == position)
                            .map(Term::query)
                            .toList();
            queries.add(isScalar(i) ? ScalarTokenizer.intersect(own) : TokenQuery.and(own));
        }
        boolean usesGroup =
                !grouping.isEmpty()
                        && grouping.stream().allMatch(i -> queries.get(i) instanceof Token)
                        && IntStream.range(0, queries.size())
                                .anyMatch(i ->
                                        isGrouped(tokenizers.get(i)) && !queries.get(i).isAll());
        long group = TokenBytes.HASH_SEED;
        for (int position : usesGroup ? grouping : List.<Integer>of()) {
            group =
                    TokenBytes.hash(
                            TokenBytes.hash(group, column(position)),
                            ((Token) queries.get(position)).bytes());
            queries.set(position, TokenQuery.all());
        }
        for (int i = 0; i < queries.size(); i++) {
            queries.set(
                    i,
                    queries.get(i)
                            .behind(
                                    usesGroup && isGrouped(tokenizers.get(i))
                                            ? grouped(i, group)
                                            : column(i)));
        }
        return TokenQuery.and(queries);
    }
}
