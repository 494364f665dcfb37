/// EXPLAIN: formats plans as text or JSON, in PostgreSQL's layout. Start at [Explain].
@NullMarked
package dev.mainstay.sql.plan.explain;

import org.jspecify.annotations.NullMarked;
