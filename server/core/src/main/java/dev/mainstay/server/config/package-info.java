/// A node's configuration: read once, validated once, immutable. [NodeSettings] lists the settings,
/// and [ConfigLoader] turns a file into a [NodeConfig]. [MemoryPlan] divides the node's memory, and
/// [HeapOptions] tells the launcher the heap's part. [ArchiveAccess] has the settings for reaching
/// an archive.
///
/// A value passes through [ConfigFile] (the grammar) and [SettingType] (units and ranges).
/// [TextFile] reads the text files that an operator writes, and [SecretFile] a file with one
/// secret. [FileErrors] says why a file cannot be read.
@NullMarked
package dev.mainstay.server.config;

import org.jspecify.annotations.NullMarked;
