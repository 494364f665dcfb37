/// Privilege checks for the whole engine. [AccessControl] checks each run of a statement, and
/// [RolePrivileges] computes what one role may do, from the [RoleGraph]. [ScramSecret] is the
/// stored form of a password.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.access;

import org.jspecify.annotations.NullMarked;
