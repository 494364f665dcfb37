package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.PolicyCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The row level security of a table: its two switches and its policies.
///
/// @param isForced whether the policies also apply to the table's owner
/// @param policies sorted by name
public record RowSecurity(boolean isEnabled, boolean isForced, List<Policy> policies) {

    public static final RowSecurity NONE = new RowSecurity(false, false, List.of());

    /// Stands for PUBLIC among the roles of a policy.
    public static final int PUBLIC = 0;

    public RowSecurity {
        policies = policies.stream().sorted(Comparator.comparing(Policy::name)).toList();
    }

    /// A row of `pg_policy`.
    ///
    /// @param using the condition on existing rows, as SQL
    /// @param check the condition on new rows, as SQL; without it, `using` applies to them too
    @Copyable
    public record Policy(
            int oid,
            String name,
            PolicyCommand command,
            boolean isPermissive,
            List<Integer> roles,
            @Nullable String using,
            @Nullable String check)
            implements RowSecurityPolicyBuilder.With {

        public Policy withConditions(@Nullable String newUsing, @Nullable String newCheck) {
            return new Policy(oid, name, command, isPermissive, roles, newUsing, newCheck);
        }

        /// Returns the conditions that the policy has.
        public List<String> conditions() {
            return Stream.of(using, check).filter(Objects::nonNull).toList();
        }

        public ObjectAddress address() {
            return new ObjectAddress(BuiltInObjects.CLASS_POLICY, oid, 0);
        }
    }

    public @Nullable Policy policy(String name) {
        return policies.stream().filter(policy -> policy.name.equals(name)).findAny().orElse(null);
    }

    public @Nullable Policy policy(int oid) {
        return policies.stream().filter(policy -> policy.oid == oid).findAny().orElse(null);
    }

    /// Adds a policy, or replaces the policy with the same oid.
    public RowSecurity with(Policy policy) {
        var all = new ArrayList<>(without(policy.oid).policies);
        all.add(policy);
        return new RowSecurity(isEnabled, isForced, all);
    }

    public RowSecurity without(int oid) {
        return new RowSecurity(
                isEnabled,
                isForced,
                policies.stream().filter(policy -> policy.oid != oid).toList());
    }

    /// Part of the disk format: the order of the fields never changes.
    static void write(CatalogFieldWriter to, RowSecurity security) {
        to.flag(security.isEnabled)
                .flag(security.isForced)
                .list(security.policies, RowSecurity::writePolicy);
    }

    static RowSecurity read(CatalogFieldReader from) {
        return new RowSecurity(from.flag(), from.flag(), from.list(RowSecurity::readPolicy));
    }

    private static void writePolicy(CatalogFieldWriter to, Policy policy) {
        to.number(policy.oid)
                .text(policy.name)
                .letter(policy.command.letter())
                .flag(policy.isPermissive)
                .numbers(policy.roles)
                .optional(policy.using)
                .optional(policy.check);
    }

    private static Policy readPolicy(CatalogFieldReader from) {
        return new Policy(
                from.number(),
                from.text(),
                PolicyCommand.of(from.letter()),
                from.flag(),
                from.numbers(),
                from.optional(),
                from.optional());
    }
}
