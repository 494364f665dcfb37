package dev.mainstay.server.archive;

import dev.mainstay.sql.setting.ArchiveUrl;
import dev.mainstay.sql.setting.SettingRules;
import java.time.Duration;
import java.util.Map;

/// The cluster-wide settings of the archive.
///
/// @param url empty if the cluster does not archive
/// @param timeout zero if only a full segment is archived
/// @param verifyInterval zero if the cluster does not verify its archive
/// @param keptBytes the most bytes of log that a member keeps for an archive that is behind
record ArchiveSettings(
        String url,
        Duration timeout,
        Duration backupInterval,
        Duration verifyInterval,
        Duration retention,
        long keptBytes) {

    /// @param values what ALTER SYSTEM has set
    static ArchiveSettings of(Map<String, String> values) {
        var url = SettingRules.value("ha.archive", values);
        return new ArchiveSettings(
                url.isEmpty() ? url : ArchiveUrl.parse(url).toString(),
                Duration.ofSeconds(SettingRules.number("archive_timeout", values)),
                Duration.ofSeconds(SettingRules.number("ha.archive_backup_interval", values)),
                Duration.ofSeconds(SettingRules.number("ha.archive_verify_interval", values)),
                Duration.ofSeconds(SettingRules.number("ha.archive_retention", values)),
                SettingRules.number("ha.archive_keep_size", values) << 10);
    }

    /// Returns `longest`, or the timeout if that is shorter.
    Duration timeoutAtMost(Duration longest) {
        return timeout.isZero() || timeout.compareTo(longest) > 0 ? longest : timeout;
    }
}
