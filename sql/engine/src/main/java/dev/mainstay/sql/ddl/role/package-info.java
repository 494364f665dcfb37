/// The statements about roles, and about what roles own and may do.
///
/// - Roles: [RoleDdl], [MembershipDdl], [RolePermissions]. [AlterSystem] stores its settings like
///   those of a role.
/// - Privileges and owners: [GrantDdl], [OwnershipDdl], [DropOwned], [LargeObjectDdl].
@NullMarked
package dev.mainstay.sql.ddl.role;

import org.jspecify.annotations.NullMarked;
