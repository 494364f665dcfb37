package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import org.jspecify.annotations.Nullable;

/// How far a move has come. It is a setting of the target database, so it commits together with the
/// schema, and later together with the opening of the target for writes.
///
/// @param isSwitched whether the target takes the writes
/// @param source names the source's cluster and database, at whichever address
/// @param schemaDigest of the schema that was copied
record MoveState(boolean isSwitched, String source, String schemaDigest) {
    private static final String SETTING = "move_in.state";
    private static final String SWITCHED = "switched";

    /// @param source a session in any database of the source's server
    static String identify(SqlConnection source, String database) {
        return source.value(
                "SELECT system_identifier || '/' || oid FROM pg_control_system(), pg_database"
                        + " WHERE datname = "
                        + literal(database));
    }

    /// Returns the state of the move into this database, or null if there is none.
    static @Nullable MoveState read(SqlConnection target) {
        var words = target.databaseSetting(SETTING).split(" ", -1);
        return words.length == 3
                ? new MoveState(words[0].equals(SWITCHED), words[1], words[2])
                : null;
    }

    MoveState switched() {
        return new MoveState(true, source, schemaDigest);
    }

    /// Stores the state. Until the switch, new sessions of the target are read-only.
    void write(SqlConnection target) {
        var text = String.join(" ", isSwitched ? SWITCHED : "copying", source, schemaDigest);
        store(target, literal(text), isSwitched ? "DEFAULT" : "on");
    }

    static void remove(SqlConnection target) {
        store(target, "DEFAULT", "DEFAULT");
    }

    private static void store(SqlConnection target, String state, String readOnly) {
        var alter = "ALTER DATABASE " + identifier(target.address().database()) + " SET ";
        target.execute(
                alter
                        + SETTING
                        + " TO "
                        + state
                        + "; "
                        + alter
                        + SourceAccess.READ_ONLY
                        + " TO "
                        + readOnly);
    }
}
