/// What a DROP or a rename does to the objects that depend on its target, like PostgreSQL's
/// `dependency.c`.
///
/// - Dropping: [DropPlan] finds the dependents, [RemovalLocks] locks them, and [ObjectRemoval]
///   removes them.
/// - Renaming: [StoredSqlRewrite] writes their stored SQL anew.
/// - A new cast or overload: [StoredMeanings] keeps what stored SQL means, and compares its
///   [ResolvedChoices].
@NullMarked
package dev.mainstay.sql.ddl.dependency;

import org.jspecify.annotations.NullMarked;
