package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.error.SqlException;
import java.util.List;

/// Finds places in the code of a function in the statement that makes it, or runs it.
final class BodyLocations {

    private BodyLocations() {}

    /// An error whose place counts in a body, with the place in the client's text if the body is
    /// written there.
    ///
    /// @param options of the statement, of which one is the body
    static SqlException placed(SqlException error, List<DefElem> options, StatementSource source) {
        var body = error.fields().query();
        int position = error.fields().position();
        boolean isOfBody =
                body != null
                        && position > 0
                        && options.stream()
                                .anyMatch(o -> o.defname().equals("as") && body.equals(o.text()));
        if (body == null || !isOfBody) {
            return error;
        }
        var text = source.text();
        int at = text.indexOf("$" + body + "$", source.raw().from());
        if (at >= 0) {
            return error.placedAt(at + 1 + position, null);
        }
        at = text.indexOf("'" + body.replace("'", "''") + "'", source.raw().from());
        if (at < 0) {
            return error;
        }
        int quotes = (int) body.substring(0, position - 1).chars().filter(c -> c == '\'').count();
        return error.placedAt(at + 1 + position + quotes, null);
    }
}
