package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a [PortableState] that a later login with the same parameters may get differently:
/// the database and the roles behind their names, and the defaults of the settings.
final class PortableLogin {

    /// @param source as in `pg_settings`; empty for a value that the login took from the server
    private record Default(String source, String value) {}

    private final SessionContext context;
    private final SessionSettings settings;

    /// The encoded defaults, which change only in [#restore]. Null until they are needed.
    private byte @Nullable [] encodedDefaults;

    PortableLogin(SessionContext context) {
        this.context = context;
        settings = context.settings;
    }

    /// Call it between transactions, when no SET LOCAL hides the session's role.
    byte[] encode() {
        if (encodedDefaults == null) {
            var sink = new ByteSink(256);
            defaults().forEach((name, one) -> sink.text(name).text(one.source).text(one.value));
            encodedDefaults = sink.toByteArray();
        }
        var user = settings.getCached("session_authorization");
        var role = settings.getCached("role");
        var sink = new ByteSink(64 + encodedDefaults.length);
        sink.int32(context.databaseOid).int32(context.loginRole);
        sink.text(user).int32(context.identity.sessionRole());
        sink.text(role.equals("none") ? user : role).int32(context.identity.currentRole());
        return sink.raw(encodedDefaults).toByteArray();
    }

    private Map<String, Default> defaults() {
        var sources = new TreeMap<>(settings.defaultSources());
        sources.putIfAbsent(ServerVersion.SETTING, "");
        var defaults = new TreeMap<String, Default>();
        sources.forEach((name, source) -> {
            var value = settings.afterReset(name);
            if (value != null) {
                defaults.put(name, new Default(source, value));
            }
        });
        return defaults;
    }

    /// Adopts the defaults of another session. Throws if a name has another meaning here, or if the
    /// user could not choose one of these defaults at a login.
    void restore(ByteSource encoded) {
        var catalog = context.node.currentCatalog(context.databaseOid);
        checkSame("database", context.login.database(), context.databaseOid, encoded.int32());
        checkSame("role", context.login.user(), context.loginRole, encoded.int32());
        for (int i = 0; i < 2; i++) {
            var name = encoded.text();
            var role = catalog.role(name);
            checkSame("role", name, role == null ? 0 : role.oid(), encoded.int32());
        }
        var wanted = new TreeMap<String, Default>();
        while (encoded.remaining() > 0) {
            wanted.put(encoded.text(), new Default(encoded.text(), encoded.text()));
        }
        // A default role, which is one of the values, must not decide about the others.
        boolean isSuperuser = context.login.isSuperuser();
        var present = defaults();
        encodedDefaults = null;
        present.forEach((name, one) -> {
            if (!wanted.containsKey(name)) {
                SettingRules.checkSettable(name, isSuperuser);
                settings.removeDefault(name);
            }
        });
        wanted.forEach((name, one) -> {
            var own = present.get(name);
            if (own == null || !own.value.equals(one.value)) {
                SettingRules.checkSettable(name, isSuperuser);
            }
            if (!one.equals(own)) {
                adopt(name, one);
            }
        });
        context.identity.checkRole(catalog, Objects.requireNonNull(settings.afterReset("role")));
    }

    private void adopt(String name, Default wanted) {
        if (wanted.source.isEmpty()) {
            settings.removeDefault(name);
            settings.setDefaultUnchecked(name, wanted.value);
        } else {
            settings.setDefaultFrom(wanted.source, name, wanted.value);
        }
    }

    private static void checkSame(String kind, String name, int oid, int wanted) {
        if (oid != wanted) {
            throw SqlErrors.wrongState("its " + kind + " \"" + name + "\" was dropped or renamed");
        }
    }
}
