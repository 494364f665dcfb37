/// Row level security in queries. [PolicyRewrite] adds the policies to an analyzed query,
/// [PolicyChoices] says for which roles the resulting plan is right, and [PastPolicies] decides
/// whether today's policies can guard a table of the past. [VisibleRows] serves `ha.changes`.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.policy;

import org.jspecify.annotations.NullMarked;
