/// Backups: one file with the state at one log position, taken while a node serves, and restored as
/// the state of a new cluster. Also reads and writes etcd's snapshots.
///
/// [BackupService] and [EtcdSnapshot] create the files; [BackupSource] checks and restores them.
/// [InitialState] is whatever a new cluster begins with.
@NullMarked
package dev.mainstay.server.backup;

import org.jspecify.annotations.NullMarked;
