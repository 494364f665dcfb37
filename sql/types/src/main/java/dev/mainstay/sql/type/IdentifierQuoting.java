package dev.mainstay.sql.type;

import java.util.Set;

/// Quotes identifiers, as `quote_ident` does.
public final class IdentifierQuoting {

    /// The keywords that cannot be used as an identifier in every position.
    private static final Set<String> KEYWORDS =
            Set.of(
                    """
                    all analyse analyze and any array as asc asymmetric both case cast check
                    collate column constraint create current_catalog current_date current_role
                    current_time current_timestamp current_user default deferrable desc distinct do
                    else end except false fetch for foreign from grant group having in initially
                    intersect into lateral leading limit localtime localtimestamp not null offset
                    on only or order placing primary references returning select session_user some
                    symmetric table then to trailing true union unique user using variadic when
                    where window with

                    between bigint bit boolean char character coalesce dec decimal exists extract
                    float greatest grouping inout int integer interval least national nchar none
                    normalize nullif numeric out overlay position precision real row setof smallint
                    substring time timestamp treat trim values varchar xmlattributes xmlconcat
                    xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize
                    xmltable

                    authorization binary collation concurrently cross current_schema freeze full
                    ilike inner is isnull join left like natural notnull outer overlaps right
                    similar tablesample verbose
                    """
                            .trim()
                            .split("\\s+", -1));

    /// The words that PostgreSQL 16 to 18 have added to [#KEYWORDS]. Our parser takes them as
    /// names.
    private static final Set<String> NEWER_KEYWORDS =
            Set.of(
                    "json",
                    "json_array",
                    "json_arrayagg",
                    "json_exists",
                    "json_object",
                    "json_objectagg",
                    "json_query",
                    "json_scalar",
                    "json_serialize",
                    "json_table",
                    "json_value",
                    "merge_action",
                    "system_user");

    private IdentifierQuoting() {}

    /// Quotes a name if PostgreSQL 18 would case-fold or misread it.
    public static String quoteFor18(String name) {
        return NEWER_KEYWORDS.contains(name) ? quoteAlways(name) : quote(name);
    }

    /// Quotes a name if it would otherwise be case-folded or misread.
    public static String quote(String name) {
        return isPlain(name) ? name : quoteAlways(name);
    }

    public static String quoteAlways(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    private static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetter = (c >= 'a' && c <= 'z') || c == '_';
            if (!isLetter && (i == 0 || !Ascii.isDigit(c))) {
                return false;
            }
        }
        return !name.isEmpty() && !KEYWORDS.contains(name);
    }

    public static String quote(String schema, String name) {
        return quote(schema) + "." + quote(name);
    }
}
