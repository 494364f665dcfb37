package dev.mainstay.sql.policy;

import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity.Policy;
import dev.mainstay.sql.function.Env;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the current role and `row_security` have contributed to a plan. The plan serves every role
/// to which the same policies apply, so a thousand tenants share one plan.
///
/// @param choices one for each table with row level security, and role that reads it
public record PolicyChoices(List<Choice> choices) {

    public static final PolicyChoices NONE = new PolicyChoices(List.of());

    /// @param viewOwner the role whose policies apply, or 0 for the current role
    public record Choice(Relation table, int viewOwner, Outcome outcome) {}

    /// @param isRefused whether the role is restricted although `row_security` is off
    /// @param policies null if the role is not restricted
    public record Outcome(boolean isRefused, @Nullable List<Policy> policies) {

        static Outcome of(Relation table, int viewOwner, Env env) {
            int role = viewOwner == 0 ? env.session().identity().currentRole() : viewOwner;
            var policies = TablePolicies.applicable(env.catalog(), role, table);
            return new Outcome(policies != null && TablePolicies.isOff(env), policies);
        }
    }

    /// Returns whether the session would make the same choices now.
    public boolean holdFor(Env env) {
        for (var choice : choices) {
            if (!choice.outcome.equals(Outcome.of(choice.table, choice.viewOwner, env))) {
                return false;
            }
        }
        return true;
    }

    /// Returns the session's outcomes for the same tables, as a key for its variant of the plan.
    public List<Outcome> outcomesFor(Env env) {
        return choices.stream()
                .map(choice -> Outcome.of(choice.table, choice.viewOwner, env))
                .toList();
    }
}
