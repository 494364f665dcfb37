package dev.mainstay.sql.system;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.ArchiveService;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The relations about the archive.
final class ArchiveTables {
    private ArchiveTables() {}

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put("ha.recovery_window", ArchiveTables::windows);
        tables.put("ha.archive_verification", ArchiveTables::verification);
    }

    private static void verification(SystemScan request) {
        var archive = request.env().engine().cluster().archive();
        var found = archive == null ? null : archive.verification();
        if (found != null) {
            request.add(
                    new SystemRowBuilder(4)
                            .text(found.timeline())
                            .value(found.successMicros())
                            .text(found.member())
                            .text(found.error()));
        }
    }

    private static void windows(SystemScan request) {
        var archive = request.env().engine().cluster().archive();
        try {
            for (var window :
                    archive == null ? List.<ArchiveService.Window>of() : archive.windows()) {
                request.add(
                        new SystemRowBuilder(7)
                                .int8(window.oldestMicros())
                                .int8(window.newestMicros())
                                .int8(window.oldestLsn())
                                .int8(window.newestLsn())
                                .int4(window.baseBackups())
                                .int8(window.lastBackupMicros())
                                .text(window.timeline()));
            }
        } catch (IOException e) {
            request.env()
                    .sendNotice(
                            Notice.warning(
                                    SqlState.WARNING,
                                    "could not read the archive: " + e.getMessage()));
        }
    }
}
