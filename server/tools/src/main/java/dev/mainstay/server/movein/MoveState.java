package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How far a move has come. It is a setting of the target database, so it commits together with the
/// schema, and later together with the opening of the target for writes.
///
/// @param isSwitched whether the target takes the writes
/// @param source names the source's cluster and database, at whichever address
/// @param schemaDigest of the schema that was copied
record MoveState(boolean isSwitched, String source, String schemaDigest) {
    static final String PREFIX = "move_in.";

    /// The settings in which [RuleCopy] keeps the oids of roles.
    static final String CREATED_ROLES = PREFIX + "created_roles";

    static final String SHARED_ROLES = PREFIX + "shared_roles";

    private static final String SETTING = PREFIX + "state";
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

    /// Stores the state. Until the switch, new sessions of the target are read-only, and only
    /// superusers get one: the target has the live rows, but not the source's newest roles.
    void write(SqlConnection target) {
        var text = String.join(" ", isSwitched ? SWITCHED : "copying", source, schemaDigest);
        target.execute(
                "%1$s %2$s TO %3$s; %1$s %4$s TO %5$s; %1$s ha.superusers_only TO %5$s"
                        .formatted(
                                "ALTER DATABASE "
                                        + identifier(target.address().database())
                                        + " SET",
                                SETTING,
                                literal(text),
                                SourceAccess.READ_ONLY,
                                isSwitched ? "DEFAULT" : "on"));
    }

    static void remove(SqlConnection target) {
        var reset = "ALTER DATABASE " + identifier(target.address().database()) + " RESET ";
        target.execute(
                Stream.of(SETTING, CREATED_ROLES, SHARED_ROLES, SourceAccess.READ_ONLY)
                        .map(name -> reset + name)
                        .collect(Collectors.joining("; ")));
    }
}
