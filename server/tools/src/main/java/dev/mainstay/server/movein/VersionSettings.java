package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;

import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.setting.ServerVersion;

/// Makes the target's database, and the open transaction, behave like the source's version.
final class VersionSettings {

    private VersionSettings() {}

    static void apply(int version, SqlConnection target) {
        // Versions 16 and 17 report 18, but have older stemmers and rules.
        setForDatabase(target, "ha.stemmer_version", version >= 18 ? 18 : 15);
        set(target, ServerVersion.SETTING, version >= 16 ? 18 : 15);
        set(target, DdlRules.SETTING, version >= 17 ? Math.min(version, 18) : 15);
    }

    private static void set(SqlConnection target, String name, int value) {
        setForDatabase(target, name, value);
        target.execute("SET LOCAL " + name + " = " + value);
    }

    private static void setForDatabase(SqlConnection target, String name, int value) {
        target.execute(
                "ALTER DATABASE %s SET %s = %d"
                        .formatted(identifier(target.address().database()), name, value));
    }
}
