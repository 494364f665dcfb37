/// Expressions compiled to closures: [Evaluators] chooses one for each node of an `Expr`, so that
/// nothing is looked up or decided again for each row.
@NullMarked
package dev.mainstay.sql.execute.expression;

import org.jspecify.annotations.NullMarked;
