/// EXPLAIN: formats plans as text, JSON, YAML or XML, in PostgreSQL's layout. Start at [Explain].
@NullMarked
package dev.mainstay.sql.plan.explain;

import org.jspecify.annotations.NullMarked;
