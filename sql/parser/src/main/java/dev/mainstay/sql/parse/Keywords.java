package dev.mainstay.sql.parse;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The tables behind [Token]: each token's spelling, keyword category and precedence, and a hash
/// table to look up keywords.
final class Keywords {

    /// The ways in which a word may be used, as bits of [#USES].
    static final int WORD = 1;

    static final int COLUMN = 2;
    static final int TYPE = 4;
    static final int LABEL = 8;

    /// The reserved keywords. This and the next two categories are those of `pg_get_keywords()`.
    private static final String RESERVED =
            """
            all analyse analyze and any array as asc asymmetric both case cast check collate
            column constraint create current_catalog current_date current_role current_time
            current_timestamp current_user default deferrable desc distinct do else end except
            false fetch for foreign from grant group having in initially intersect into lateral
            leading limit localtime localtimestamp not null offset on only or order placing
            primary references returning select session_user some symmetric table then to
            trailing true union unique user using variadic when where window with
            """;

    /// Keywords that may name a column, but no type or function.
    private static final String COLUMNS =
            """
            between bigint bit boolean char character coalesce dec decimal exists extract float
            greatest grouping inout int integer interval least national nchar none normalize
            nullif numeric out overlay position precision real row setof smallint substring time
            timestamp treat trim values varchar xmlattributes xmlconcat xmlelement xmlexists
            xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize xmltable
            """;

    /// Keywords that may name only a type or a function.
    private static final String TYPES =
            """
            authorization binary collation concurrently cross current_schema freeze full ilike
            inner is isnull join left like natural notnull outer overlaps right similar
            tablesample verbose
            """;

    /// Keywords that may be a column alias only after AS.
    private static final String WITH_AS =
            """
            array as char character create day except fetch filter for from grant group having
            hour intersect into isnull limit minute month notnull offset on order over overlaps
            precision returning second to union varying where window with within without year
            """;

    private static final String SIGNS = ", ; : . ( ) [ ] + - * / % ^ < > = <= >= <> :: .. := =>";

    /// These three tables are indexed by a token's ordinal.
    static final String[] WORDS = words();

    static final int[] USES = uses();
    static final int[] INFIX = infix();

    private static final int SIZE = 2048;
    private static final @Nullable Token[] BY_HASH = byHash();
    private static final Token[] BY_SIGN = bySign();

    private Keywords() {}

    private static int index(TokenKind token) {
        return token.ordinal();
    }

    private static String[] words() {
        var tokens = Token.values();
        var words = new String[tokens.length];
        var signs = SIGNS.split(" ", -1);
        for (var token : tokens) {
            var sign = index(token) - index(Token.COMMA);
            words[index(token)] =
                    sign < 0
                            ? ""
                            : sign < signs.length
                                    ? signs[sign]
                                    : token.name().toLowerCase(Locale.ROOT);
        }
        return words;
    }

    private static int[] uses() {
        var uses = new int[WORDS.length];
        uses[index(Token.IDENT)] = WORD | COLUMN | TYPE | LABEL;
        for (var i = 0; i < uses.length; i++) {
            if (!WORDS[i].isEmpty() && Character.isLetter(WORDS[i].charAt(0))) {
                uses[i] = WORD | COLUMN | TYPE | LABEL;
            }
        }
        remove(uses, RESERVED, COLUMN | TYPE);
        remove(uses, COLUMNS, TYPE);
        remove(uses, TYPES, COLUMN);
        remove(uses, WITH_AS, LABEL);
        return uses;
    }

    private static void remove(int[] uses, String words, int bits) {
        for (var word : words.replace('\n', ' ').strip().split(" ", -1)) {
            uses[index(Token.valueOf(word.toUpperCase(Locale.ROOT)))] &= ~bits;
        }
    }

    private static int[] infix() {
        var levels = new int[WORDS.length];
        for (var token : Token.values()) {
            levels[index(token)] =
                    switch (token) {
                        case OR -> ExpressionParser.OR_LEVEL;
                        case AND -> ExpressionParser.AND_LEVEL;
                        case IS, ISNULL, NOTNULL -> ExpressionParser.IS_LEVEL;
                        case LESS, GREATER, EQUALS, LESS_EQUALS, GREATER_EQUALS, NOT_EQUALS ->
                                ExpressionParser.COMPARISON_LEVEL;
                        case BETWEEN, IN, LIKE, ILIKE, SIMILAR -> ExpressionParser.LIKE_LEVEL;
                        case OP, OPERATOR -> ExpressionParser.OPERATOR_LEVEL;
                        case PLUS, MINUS -> ExpressionParser.ADDITION_LEVEL;
                        case STAR, SLASH, PERCENT -> ExpressionParser.PRODUCT_LEVEL;
                        case CARET -> ExpressionParser.POWER_LEVEL;
                        case AT -> ExpressionParser.ZONE_LEVEL;
                        case COLLATE -> ExpressionParser.COLLATE_LEVEL;
                        case TYPECAST -> ExpressionParser.CAST_LEVEL;
                        default -> 0;
                    };
        }
        return levels;
    }

    private static Token[] bySign() {
        var signs = new Token[128];
        for (var i = 0; i < signs.length; i++) {
            signs[i] = Token.OTHER;
        }
        for (var token : Token.values()) {
            if (token.word().length() == 1) {
                signs[token.word().charAt(0)] = token;
            }
        }
        return signs;
    }

    /// Returns the token for a single character.
    static Token sign(char c) {
        return c < BY_SIGN.length ? BY_SIGN[c] : Token.OTHER;
    }

    private static @Nullable Token[] byHash() {
        var table = new @Nullable Token[SIZE];
        for (var token : Token.values()) {
            if (token.isWord() && token != Token.IDENT) {
                var slot = slot(hash(token.word()));
                while (table[slot] != null) {
                    slot = slot + 1 & SIZE - 1;
                }
                table[slot] = token;
            }
        }
        return table;
    }

    private static int hash(String word) {
        var hash = 0;
        for (var i = 0; i < word.length(); i++) {
            hash = hash * 31 + (word.charAt(i) | 0x20);
        }
        return hash;
    }

    private static int slot(int hash) {
        return (hash ^ hash >>> 11) & SIZE - 1;
    }

    /// Returns the keyword between `from` and `to`, or null. `hash` is the hash of its characters,
    /// each with the bit 0x20 set.
    static @Nullable Token find(String text, int from, int to, int hash) {
        for (var slot = slot(hash); ; slot = slot + 1 & SIZE - 1) {
            var token = BY_HASH[slot];
            if (token == null || isWord(token.word(), text, from, to)) {
                return token;
            }
        }
    }

    private static boolean isWord(String word, String text, int from, int to) {
        if (word.length() != to - from) {
            return false;
        }
        for (var i = 0; i < word.length(); i++) {
            var c = text.charAt(from + i);
            if (word.charAt(i) != (c >= 'A' && c <= 'Z' ? c + 32 : c)) {
                return false;
            }
        }
        return true;
    }
}
