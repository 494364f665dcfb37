package dev.mainstay.sql.setting;

import java.util.Locale;

/// The PostgreSQL versions that this server can report. Clients choose their catalog queries by it.
public enum ServerVersion {
    V15(15, 18),
    V18(18, 6);

    /// The setting that chooses the version of a session.
    public static final String SETTING = "ha.postgres_version";

    private final int major;
    private final int minor;

    ServerVersion(int major, int minor) {
        this.major = major;
        this.minor = minor;
    }

    /// Returns the version that a value of [#SETTING] stands for.
    public static ServerVersion of(String setting) {
        return setting.equals("18") ? V18 : V15;
    }

    /// Returns `server_version`; drivers read the number in front.
    public String shown() {
        return major + "." + minor + " (Mainstay)";
    }

    /// Returns `server_version_num`.
    public String number() {
        return Integer.toString(major * 10_000 + minor);
    }

    /// Returns the result of `version()`.
    public String full() {
        return "PostgreSQL %s on %s-%s, compiled by OpenJDK, 64-bit"
                .formatted(
                        shown(),
                        System.getProperty("os.arch", "unknown").replace("amd64", "x86_64"),
                        System.getProperty("os.name", "unknown").toLowerCase(Locale.ROOT));
    }
}
