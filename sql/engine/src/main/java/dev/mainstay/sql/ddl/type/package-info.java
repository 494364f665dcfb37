/// The statements that define types, and how their values are compared and searched.
///
/// - Types: [TypeDdl], [CreateRangeType], [DomainDdl], [DomainValidation].
/// - Collations and text search objects: [CollationDdl], [TextSearchDdl].
@NullMarked
package dev.mainstay.sql.ddl.type;

import org.jspecify.annotations.NullMarked;
