package dev.mainstay.sql.catalog;

import java.util.regex.Pattern;

/// Prepares the SQL of a descriptor for code that shows the text without analyzing it.
public final class StoredSql {

    /// Matches a literal or a quoted name as group 1, so that no binding is found inside either.
    private static final Pattern BINDING =
            Pattern.compile("('[^']*'|\"[^\"]*\")|/\\*oid \\d+\\*/(?=\\()");

    private StoredSql() {}

    /// Returns the SQL without the comments that bind its calls to functions.
    public static String withoutBindings(String sql) {
        return BINDING.matcher(sql).replaceAll("$1");
    }
}
