package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;

/// Maps error positions in a function body to positions in the CREATE FUNCTION or DO statement.
final class BodyLocations {

    private BodyLocations() {}

    /// Returns the error with its position in the client's text, if the position refers to the body
    /// and the body can be found in that text.
    ///
    /// @param options the statement's options, which include the body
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
