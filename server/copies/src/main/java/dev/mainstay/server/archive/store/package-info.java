/// Stores an archive's files, without knowing what they mean.
///
/// - [ArchiveFiles] is the entry point: it compresses files, and protects them by [ChunkCipher],
///   [ChunkOutput] and [ChunkInput], with an [ArchiveKey] if there is one.
/// - [ObjectStore] is where the bytes go: a [DirectoryStore], which asks the [MountTable], or an
///   [S3Store] with its [S3Connection], [S3Upload] and [S3Download].
/// - [RoleCredentials] keeps the temporary credentials for S3 that a [RoleIssuer] hands out.
/// - [TransferMonitor] observes long transfers, and [DamagedFileException] names a bad file.
@NullMarked
package dev.mainstay.server.archive.store;

import org.jspecify.annotations.NullMarked;
