/// Turns SQL text into a syntax tree, by the grammar of PostgreSQL 15. Start at [Parser], then read
/// [StatementParser] and [SelectParser].
///
/// [Lexer] first splits the whole text into [Tokens]. A recursive descent parser follows, with one
/// class for each part of the grammar. Its rules are functions that consume tokens and share no
/// other state, so any thread may parse.
///
/// A rule that cannot accept the current token fails with `syntax error at or near` that token,
/// where PostgreSQL's parser fails too. So a rule must never consume a token that cannot follow
/// what it has read.
///
/// **Tokens:** [Lexer], [QuoteScanner], [Tokens], [Token], [TokenKind], [Keywords],
/// [NormalizedStatement], [TriggerFields], [CalledNames].
///
/// **Shared rules:** [StatementParser], [NameParser], [TypeNameParser], [ObjectParser],
/// [DefinitionParser], [UnsupportedParser].
///
/// **Queries and DML:** [SelectParser], [SelectOptionParser], [CteParser], [FromParser],
/// [WindowParser], [DmlParser].
///
/// **Expressions:** [ExpressionParser], [PredicateParser], [OperandParser], [FunctionCallParser],
/// [SpecialFormParser].
///
/// **Tables:** [CreateTableParser], [ColumnParser], [ConstraintParser], [ConstraintAttributes],
/// [ForeignKeyParser], [PartitionParser], [IndexParser], [AlterTableParser], [AlterActionParser].
///
/// **Other DDL:** [AlterParser], [ViewParser], [TypeParser], [RoutineParser], [TriggerParser],
/// [PolicyParser], [DatabaseParser], [RoleParser], [GrantParser], [PublicationParser],
/// [SubscriptionParser], [OperatorParser], [TextSearchParser].
///
/// **Session and utility statements:** [TransactionParser], [SettingParser], [PrepareParser],
/// [CopyParser], [MaintenanceParser].
///
/// **PL/pgSQL:** [BlockParser], [BlockStepParser], [BlockLoopParser], [BlockCursorParser],
/// [BlockTokens].
@NullMarked
package dev.mainstay.sql.parse;

import org.jspecify.annotations.NullMarked;
