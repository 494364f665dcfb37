/// The entry points of DDL, and the statements that apply to objects of any kind. Start at
/// [DdlExecutor] and [DdlDispatcher].
///
/// - For objects of any kind: [DropStatements], [RenameDdl], [CommentDdl], and [SchemaDdl], whose
///   CREATE SCHEMA may hold other statements.
/// - Index statements that take several transactions: [ConcurrentIndexes], [IndexPhases].
/// - Direct changes of the catalog: [CatalogUpdate], [CatalogUpdateDdl], [CatalogRepair].
@NullMarked
package dev.mainstay.sql.ddl.dispatch;

import org.jspecify.annotations.NullMarked;
