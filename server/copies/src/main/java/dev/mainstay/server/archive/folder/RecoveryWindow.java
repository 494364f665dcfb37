package dev.mainstay.server.archive.folder;

import java.util.List;

/// A range of the log in which every position can be restored: base backups, and the log from the
/// first of them without a gap.
///
/// @param backups oldest first; never empty
/// @param newest the last position, with the time until which the state is known to have stayed so
public record RecoveryWindow(List<BaseBackup> backups, LogPoint newest) {
    public RecoveryWindow {
        backups = List.copyOf(backups);
    }

    public LogPoint oldest() {
        return backups.getFirst().at();
    }

    @Override
    public String toString() {
        return "from " + oldest() + " to " + newest;
    }
}
