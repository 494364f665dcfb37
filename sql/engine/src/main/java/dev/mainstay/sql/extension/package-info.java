/// Reads the files of extensions that are written in SQL: [ExtensionFolders] finds an extension,
/// [ExtensionFiles] has its [ControlFile]s and scripts, and [VersionGraph] chooses among the
/// scripts.
@NullMarked
package dev.mainstay.sql.extension;

import org.jspecify.annotations.NullMarked;
