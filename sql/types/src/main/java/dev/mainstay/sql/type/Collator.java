package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;

/// The rules by which texts are ordered and compared: what a collation means, without its name.
/// Only a collator other than [#C] loads ICU's classes.
///
/// @param locale ICU's name of the locale, with its options
/// @param isDeterministic whether texts that ICU finds equal are ordered by their code points, so
///   that only identical texts are equal
/// @param version the version of ICU's rules. An index keeps the one with which it was built
/// @param fields the collators of a row's fields, by position
public record Collator(
        Kind kind, String locale, boolean isDeterministic, String version, List<Collator> fields) {

    /// Orders by code points, and converts case by Unicode, character by character.
    public static final Collator C = new Collator(Kind.C, "", true, "", List.of());

    /// Orders by code points, and knows the case and the class of ASCII characters only, as
    /// LC_CTYPE "C" does. Only what depends on LC_CTYPE gets this collator, so all orders by code
    /// points stay equal to [#C].
    public static final Collator ASCII = new Collator(Kind.ASCII, "", true, "", List.of());

    /// The rules for case of the builtin locale C.UTF-8, which differ from those of [#C] only in
    /// `casefold`. Like [#ASCII], this collator is never that of an order.
    public static final Collator SIMPLE_CASE =
            new Collator(Kind.SIMPLE_CASE, "und", true, "", List.of());

    /// The rules for case of the builtin locale PG_UNICODE_FAST, by which one character may become
    /// several. Like [#ASCII], this collator is never that of an order.
    public static final Collator FULL_CASE =
            new Collator(Kind.FULL_CASE, "und", true, "", List.of());

    /// Stands for collations in conflict, and throws 42P22 when it is used.
    public static final Collator INDETERMINATE =
            new Collator(Kind.INDETERMINATE, "", false, "", List.of());

    /// The names are part of the disk format.
    public enum Kind {
        C,
        ASCII,
        SIMPLE_CASE,
        FULL_CASE,
        /// ICU's order in place of the C library's, with case converted character by character.
        LIBC,
        ICU,
        ROW,
        INDETERMINATE
    }

    /// Returns the collator of a locale, in this node's version. Throws 22023 for a bad option.
    public static Collator of(Kind kind, String locale, boolean isDeterministic) {
        return new Collator(
                kind, locale, isDeterministic, IcuLocale.of(locale).version(), List.of());
    }

    public static Collator ofRow(List<Collator> fields) {
        return fields.stream().allMatch(Collator::isC)
                ? C
                : new Collator(
                        Kind.ROW,
                        "",
                        fields.stream().allMatch(Collator::isDeterministic),
                        "",
                        List.copyOf(fields));
    }

    /// Returns whether texts are ordered by their code points.
    public boolean isC() {
        return kind == Kind.C || kind == Kind.ASCII;
    }

    public boolean isAscii() {
        return kind == Kind.ASCII;
    }

    /// Returns the collator of a row's field. A collator without fields applies to all of them.
    public Collator field(int position) {
        return kind != Kind.ROW ? this : position < fields.size() ? fields.get(position) : C;
    }

    /// Returns the same rules in the version of this node's ICU.
    public Collator current() {
        return switch (kind) {
            case C, ASCII, SIMPLE_CASE, FULL_CASE, INDETERMINATE -> this;
            case LIBC, ICU -> of(kind, locale, isDeterministic);
            case ROW -> ofRow(fields.stream().map(Collator::current).toList());
        };
    }

    /// Returns whether this node's ICU computes the keys of this collator's version.
    public boolean isCurrent() {
        return isC() || equals(current());
    }

    /// Returns a type whose codec compares and hashes by this collator, and whose index keys sort
    /// by it.
    public PgType applyTo(PgType type) {
        return isC() ? type : type.withCodec(new CollatedCodec(type, this));
    }

    public int compare(String a, String b) {
        if (isC()) {
            return Texts.compare(a, b);
        }
        var icu = icu("string comparison");
        int order = a.equals(b) ? 0 : icu.compare(a, b);
        return order == 0 && isDeterministic ? Texts.compare(a, b) : order;
    }

    public int hash(String text) {
        return isDeterministic ? text.hashCode() : Arrays.hashCode(sortKey(text));
    }

    /// Returns ICU's sort key, whose only zero byte is its last.
    public byte[] sortKey(String text) {
        return icu("string hashing").sortKey(text);
    }

    /// Returns whether upper and lower case may differ from those of [#C] and [#ASCII].
    public boolean hasOwnCase() {
        return kind == Kind.ICU
                || kind == Kind.FULL_CASE
                || kind == Kind.INDETERMINATE
                || hasDottedI();
    }

    /// Returns whether `i` and `ı` are different letters, as in Turkish.
    public boolean hasDottedI() {
        return locale.startsWith("tr-") || locale.startsWith("az-");
    }

    /// Returns ICU's functions for the locale.
    ///
    /// @param use what needs them, for the error of an indeterminate collator
    public IcuLocale icu(String use) {
        checkDeterminate(use);
        return IcuLocale.of(locale);
    }

    public void checkDeterminate(String use) {
        if (kind == Kind.INDETERMINATE) {
            throw indeterminate("could not determine which collation to use for " + use);
        }
    }

    /// Returns the error 42P22.
    public static SqlException indeterminate(String message) {
        return new SqlException(SqlState.INDETERMINATE_COLLATION, message)
                .withHint("Use the COLLATE clause to set the collation explicitly.");
    }
}
