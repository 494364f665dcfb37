package dev.mainstay.sql.session.client;

import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The user and the endpoints of a session's connection.
///
/// @param role the oid of the user's role; 0 to look it up by name
/// @param address null for an in-process session, like `serverAddress`
/// @param systemUser the value of SYSTEM_USER
/// @param tls null unless the client's connection is encrypted
public record Login(
        String user,
        int role,
        boolean isSuperuser,
        String database,
        @Nullable String address,
        int port,
        @Nullable String serverAddress,
        int serverPort,
        @Nullable String systemUser,
        @Nullable SSLSession tls) {

    /// Creates a login that no method of `pg_hba.conf` has authenticated.
    public Login(
            String user,
            int role,
            boolean isSuperuser,
            String database,
            @Nullable String address,
            int port,
            @Nullable String serverAddress,
            int serverPort) {
        this(
                user,
                role,
                isSuperuser,
                database,
                address,
                port,
                serverAddress,
                serverPort,
                null,
                null);
    }

    /// Creates the login of an in-process session.
    public Login(String user, boolean isSuperuser, String database) {
        this(user, 0, isSuperuser, database, null, 0, null, 0);
    }
}
