package dev.mainstay.sql.setting;

/// The PostgreSQL version that this server reports. Clients choose their catalog queries by it.
public final class ServerVersion {

    /// `server_version`; drivers read the number in front.
    public static final String SHOWN = "15.18 (Mainstay)";

    /// `server_version_num`.
    public static final String NUMBER = "150018";

    /// The result of `version()`.
    public static final String FULL =
            "PostgreSQL 15.18 (Mainstay) on "
                    + System.getProperty("os.arch", "unknown").replace("amd64", "x86_64")
                    + "-"
                    + System.getProperty("os.name", "unknown").toLowerCase(java.util.Locale.ROOT)
                    + ", compiled by OpenJDK, 64-bit";

    private ServerVersion() {}
}
