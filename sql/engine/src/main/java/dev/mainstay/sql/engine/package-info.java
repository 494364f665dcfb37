/// Connects the stages of the SQL engine for `sql.session`: parser, analyzer, planner, executor and
/// DDL. Start at [SqlEngine].
///
/// - Running: [ExecutionRows], [CatalogUpdateRows]. COPY FROM: [BulkLoad], [LoadedStorage].
/// - The SQL text in descriptors, for users: [DescriptorTexts].
@NullMarked
package dev.mainstay.sql.engine;

import org.jspecify.annotations.NullMarked;
