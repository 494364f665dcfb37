package dev.mainstay.sql.service;

import java.util.LinkedHashMap;
import java.util.Map;

/// The script of an extension that a session is running, like PostgreSQL's `creating_extension`.
/// Belongs to the session's thread.
public final class ExtensionScript {

    private int extension;
    private Map<Integer, String> configTables = new LinkedHashMap<>();

    /// Returns the oid of the extension whose script is running, or 0.
    public int extension() {
        return extension;
    }

    /// Runs a script, and returns the conditions that it gave to [#addConfigTable], by table.
    public Map<Integer, String> run(int oid, Runnable script) {
        assert extension == 0 : extension;
        extension = oid;
        configTables = new LinkedHashMap<>();
        try {
            script.run();
            return configTables;
        } finally {
            extension = 0;
        }
    }

    /// Notes a call of `pg_extension_config_dump`.
    public void addConfigTable(int relation, String condition) {
        configTables.put(relation, condition);
    }
}
