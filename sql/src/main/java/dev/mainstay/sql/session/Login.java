package dev.mainstay.sql.session;

import org.jspecify.annotations.Nullable;

/// Who opened a session, from where and to where.
///
/// @param role the number of the user's role; 0 for whichever has this name
/// @param address null for one without a network, like `serverAddress`
public record Login(
        String user,
        int role,
        boolean isSuperuser,
        String database,
        @Nullable String address,
        int port,
        @Nullable String serverAddress,
        int serverPort) {

    /// Without a network.
    public Login(String user, boolean isSuperuser, String database) {
        this(user, 0, isSuperuser, database, null, 0, null, 0);
    }
}
