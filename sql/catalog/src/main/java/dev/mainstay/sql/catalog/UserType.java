package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An enum type, a domain, a range or a multirange type. Composite types are [Relation]s.
///
/// @param array the oid of its array type
/// @param labels an enum's labels, in their order
/// @param base a domain's base type, to which the following fields belong; 0 for an enum. A range
///   has its subtype here, and a multirange its range type
/// @param defaultText SQL
/// @param references the objects that a domain's default (dependent 0) and checks name; empty if an
///   older build has stored the domain. A range has only its `subtype_diff` function here
@Copyable
public record UserType(
        int oid,
        int namespace,
        String name,
        TypeKind kind,
        int owner,
        int array,
        List<EnumValue> labels,
        int base,
        int baseTypmod,
        int dimensions,
        int collation,
        boolean isNotNull,
        @Nullable String defaultText,
        List<Check> checks,
        List<Relation.Reference> references,
        NotNull notNull)
        implements CatalogObject, UserTypeBuilder.With {

    public UserType {
        labels = List.copyOf(labels);
        checks = List.copyOf(checks);
        references = List.copyOf(references);
    }

    /// A domain's constraint: `expression` is SQL, in which VALUE is the value.
    public record Check(int oid, String name, String expression, boolean isValidated) {}

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.TYPE, oid);
    }

    /// Returns a changed domain, without the references of a default or checks that are gone.
    public UserType withDomainRules(
            boolean isNotNull, @Nullable String defaultText, List<Check> checks) {
        return with().checks(checks)
                .references(
                        references.stream()
                                .filter(reference ->
                                        reference.dependent() == 0
                                                ? defaultText != null
                                                : checks.stream()
                                                        .anyMatch(check ->
                                                                check.oid()
                                                                        == reference.dependent()))
                                .toList())
                .isNotNull(isNotNull)
                .notNull(isNotNull ? notNull : NotNull.PLAIN)
                .defaultText(defaultText)
                .build();
    }

    public UserType withDomainChecks(List<Check> checks) {
        return withDomainRules(isNotNull, defaultText, checks);
    }
}
