package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// The collation of an expression, and how strongly it applies to the expressions around it.
/// PostgreSQL: `assign_collations_context`.
///
/// @param collation the oid; with CONFLICT the first of the two
/// @param rival with CONFLICT the second collation, at `location`. Otherwise 0, or a collation that
///   was merged because it sorts alike, but that has other rules for case
/// @param fields the collations of the fields of an anonymous row, if they are known
@Copyable
record DerivedCollation(
        int type,
        int collation,
        Strength strength,
        int rival,
        int location,
        List<DerivedCollation> fields)
        implements DerivedCollationBuilder.With {

    enum Strength {
        NONE,
        IMPLICIT,
        CONFLICT,
        EXPLICIT
    }

    static final DerivedCollation NONE = implicit(0, 0, 0);

    static DerivedCollation implicit(int type, int collation, int location) {
        var strength = collation == 0 ? Strength.NONE : Strength.IMPLICIT;
        return new DerivedCollation(type, collation, strength, 0, location, List.of());
    }

    static DerivedCollation ofRow(int type, List<DerivedCollation> fields) {
        return new DerivedCollation(type, 0, Strength.NONE, 0, 0, List.copyOf(fields));
    }

    /// Returns the collation to use, or 0 if there is none or a conflict.
    int usable() {
        return strength == Strength.CONFLICT ? 0 : collation;
    }

    /// Returns the collation that a reference to this value has, from outside its query.
    DerivedCollation referenced(int referenceType, int at) {
        return fields.isEmpty()
                ? implicit(referenceType, usable(), at).withRival(hasCtypeConflict() ? rival : 0)
                : withType(referenceType);
    }

    /// Returns whether the order is known, but case and character classes are not.
    boolean hasCtypeConflict() {
        return strength != Strength.CONFLICT && rival != 0;
    }

    /// Lets the first of the collations that sort alike decide about case.
    DerivedCollation withFirstCtype() {
        return hasCtypeConflict() ? withRival(0) : this;
    }

    /// Returns the collation for a column or a parameter, which may be put to any use; else 0.
    int determinate() {
        return hasCtypeConflict() ? 0 : usable();
    }

    /// Returns the collator for case and character classes.
    ///
    /// @param use what needs the collator, for the error
    Collator ctype(CollationCatalog collations, String use) {
        if (hasCtypeConflict()) {
            if (strength == Strength.EXPLICIT) {
                throw mismatch("explicit", rival, collations);
            }
            Collator.INDETERMINATE.checkDeterminate(use);
        }
        return collations.ctype(usable());
    }

    /// Combines the collations of two arguments. Throws 42P21 if both are explicit and differ.
    DerivedCollation merge(DerivedCollation other, CollationCatalog collations) {
        if (other.strength != strength) {
            return other.strength.compareTo(strength) > 0 ? other : this;
        }
        if (strength == Strength.NONE) {
            return fields.isEmpty() ? other : mergeFields(other, collations);
        }
        if (strength == Strength.CONFLICT) {
            return this;
        }
        if (other.collation == collation || areAlike(collation, other.collation, collations)) {
            return collation == Collation.DEFAULT && other.collation != collation
                    ? other.absorb(this, collations)
                    : absorb(other, collations);
        }
        if (strength == Strength.EXPLICIT) {
            throw mismatch("explicit", other.collation, collations).at(other.location);
        }
        if (collation == Collation.DEFAULT || other.collation == Collation.DEFAULT) {
            return collation == Collation.DEFAULT ? other : this;
        }
        return new DerivedCollation(
                type, collation, Strength.CONFLICT, other.collation, other.location, List.of());
    }

    /// Merges a collation of the same strength and order. The implicit default yields to any other.
    private DerivedCollation absorb(DerivedCollation other, CollationCatalog collations) {
        if (rival != 0 || (strength == Strength.IMPLICIT && other.collation == Collation.DEFAULT)) {
            return this;
        }
        boolean hasSameCase =
                collation == other.collation
                        || collations.ctype(collation).equals(collations.ctype(other.collation));
        return withRival(hasSameCase ? other.rival : other.collation);
    }

    /// Combines two anonymous rows. A field that has another collation in each row has none, so
    /// that comparing it fails with 42P22.
    private DerivedCollation mergeFields(DerivedCollation other, CollationCatalog collations) {
        var merged = new ArrayList<>(fields);
        for (int i = 0; i < Math.min(fields.size(), other.fields.size()); i++) {
            var left = fields.get(i);
            var right = other.fields.get(i);
            if (!left.fields.isEmpty()) {
                merged.set(i, left.mergeFields(right, collations));
            } else if (collations.ofType(right.type) != 0 && left.usable() != 0) {
                merged.set(
                        i,
                        right.usable() == 0
                                ? right
                                : left.referenced(left.type, 0)
                                        .merge(right.referenced(right.type, 0), collations));
            }
        }
        return ofRow(type, merged);
    }

    /// Returns whether two collations both sort by code points, as "C" and "POSIX" do. Unlike in
    /// PostgreSQL their orders do not conflict, because views and programs of format 2 may mix
    /// them.
    static boolean areAlike(int one, int other, CollationCatalog collations) {
        return one != 0
                && other != 0
                && collations.collator(Oids.TEXT, one).isC()
                && collations.collator(Oids.TEXT, other).isC();
    }

    /// Throws 42P21 for a conflict, where values are sorted or grouped.
    void checkNoConflict(CollationCatalog collations) {
        if (strength == Strength.CONFLICT) {
            throw mismatch("implicit", rival, collations)
                    .withHint(
                            "You can choose the collation by applying the COLLATE clause to one"
                                    + " or both expressions.")
                    .at(location);
        }
    }

    private SqlException mismatch(String kind, int other, CollationCatalog collations) {
        return new SqlException(
                SqlState.COLLATION_MISMATCH,
                "collation mismatch between %s collations \"%s\" and \"%s\""
                        .formatted(
                                kind,
                                collations.get(collation).name(),
                                collations.get(other).name()));
    }

    /// Returns the collator that orders the expression's values.
    Collator collator(CollationCatalog collations) {
        return fields.isEmpty()
                ? collations.collator(type, usable())
                : Collator.ofRow(fields.stream().map(field -> field.collator(collations)).toList());
    }
}
