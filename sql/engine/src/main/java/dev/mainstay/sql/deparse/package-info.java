/// Turns analyzed expressions and queries back into SQL, for the catalog to store and for functions
/// such as `pg_get_viewdef`. It follows PostgreSQL's `ruleutils.c` in parentheses, casts, names and
/// line breaks, so that tools which compare definitions see the text that they expect.
///
/// Start at [Deparser], then read [QueryText] and [ExpressionText].
///
/// **Entry and output:** [Deparser], [DeparseStyle], [SqlWriter].
///
/// **Queries:** [QueryText], [ModifyText], [CteText], [FromText], [GroupText], [ClauseText],
/// [WindowText].
///
/// **Expressions:** [ExpressionText], [ColumnText], [LiteralText], [OperatorText], [CallText],
/// [SpecialFormText], [OrderedSetAggregates], [CastNode], [SubLinkText], [Parenthesization].
///
/// **Names:** [DeparseLevel], [ColumnAliases], [ColumnOrder], [WholeRows], [FieldNames],
/// [CurrentNames], [ObjectNameText], [ObjectDescriptions].
///
/// **Partition bounds:** [PartitionText].
@NullMarked
package dev.mainstay.sql.deparse;

import org.jspecify.annotations.NullMarked;
