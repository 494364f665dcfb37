package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.catalog.RangeTypes;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Resolves the polymorphic parameters of one call. There are two families: all arguments of the
/// `anyelement` family must agree exactly, and those of the `anycompatible` family need a common
/// type.
final class Polymorphism {

    private final AnalysisState analysis;
    private final TypeCatalog types;

    private int element;
    private int array;
    private int range;
    private int multirange;
    private boolean hasNonArray;
    private boolean hasEnum;

    private final List<Integer> compatible = new ArrayList<>();
    private int common;
    private int commonRange;
    private int commonMultirange;
    private boolean hasCommonNonArray;

    private Polymorphism(AnalysisState analysis) {
        this.analysis = analysis;
        this.types = analysis.types;
    }

    /// Returns true if the actual types are consistent with the polymorphic declared types.
    static boolean isConsistent(AnalysisState analysis, int[] actual, int[] declared, int count) {
        return new Polymorphism(analysis).bind(actual, declared, count);
    }

    /// Replaces the polymorphic types in `declared` by concrete types, and returns the result type.
    static int resolve(
            AnalysisState analysis, int[] actual, int[] declared, int count, int result) {
        boolean isGeneric = false;
        for (int i = 0; i < count && !isGeneric; i++) {
            isGeneric = Oids.isPolymorphic(declared[i]);
        }
        if (!isGeneric) {
            return result;
        }
        var binding = new Polymorphism(analysis);
        if (!binding.bind(actual, declared, count)) {
            throw SqlErrors.typeMismatch("arguments declared \"anyelement\" are not all alike");
        }
        for (int i = 0; i < count; i++) {
            declared[i] = binding.actualOf(declared[i], actual[i]);
        }
        return binding.actualOf(result, 0);
    }

    private boolean bind(int[] actual, int[] declared, int count) {
        for (int i = 0; i < count; i++) {
            if (!note(declared[i], actual[i])) {
                return false;
            }
        }
        return bindElement() && bindCommon();
    }

    private boolean note(int declared, int actual) {
        boolean isKnown = actual != Oids.UNKNOWN;
        switch (declared) {
            case Oids.ANYELEMENT, Oids.ANYNONARRAY, Oids.ANYENUM -> {
                hasNonArray |= declared == Oids.ANYNONARRAY;
                hasEnum |= declared == Oids.ANYENUM;
                if (isKnown) {
                    boolean fits = element == 0 || element == actual;
                    element = actual;
                    return fits;
                }
            }
            case Oids.ANYARRAY -> {
                if (isKnown) {
                    int base = types.base(actual);
                    boolean fits = array == 0 || array == base;
                    array = base;
                    return fits;
                }
            }
            case Oids.ANYRANGE -> {
                if (isKnown) {
                    int base = types.base(actual);
                    boolean fits = range == 0 || range == base;
                    range = base;
                    return fits;
                }
            }
            case Oids.ANYMULTIRANGE -> {
                if (isKnown) {
                    int base = types.base(actual);
                    boolean fits = multirange == 0 || multirange == base;
                    multirange = base;
                    return fits;
                }
            }
            default -> {
                return noteCompatible(declared, actual, isKnown);
            }
        }
        return true;
    }

    private boolean noteCompatible(int declared, int actual, boolean isKnown) {
        hasCommonNonArray |= declared == Oids.ANYCOMPATIBLENONARRAY;
        if (!isKnown) {
            return true;
        }
        int found;
        switch (declared) {
            case Oids.ANYCOMPATIBLE, Oids.ANYCOMPATIBLENONARRAY -> found = actual;
            case Oids.ANYCOMPATIBLEARRAY -> found = types.baseElement(actual);
            case Oids.ANYCOMPATIBLERANGE -> {
                int base = types.base(actual);
                if (commonRange != 0 && commonRange != base) {
                    return false;
                }
                commonRange = base;
                found = RangeTypes.elementOf(base, analysis.catalog);
            }
            case Oids.ANYCOMPATIBLEMULTIRANGE -> {
                int base = types.base(actual);
                if (commonMultirange != 0 && commonMultirange != base) {
                    return false;
                }
                commonMultirange = base;
                found =
                        RangeTypes.elementOf(
                                RangeTypes.rangeOf(base, analysis.catalog), analysis.catalog);
            }
            default -> {
                return true;
            }
        }
        compatible.add(found);
        return found != 0;
    }

    /// Derives the element type of the `anyelement` family. Returns false if the arguments
    /// disagree.
    private boolean bindElement() {
        if (array == Oids.ANYARRAY) {
            // A column of pg_statistic has the type anyarray itself, so its element type is
            // unknown.
            return element == 0;
        }
        if (array != 0 && !isElement(types.element(array))) {
            return false;
        }
        if (multirange != 0) {
            int inner = RangeTypes.rangeOf(multirange, analysis.catalog);
            if (inner == 0 || (range != 0 && range != inner)) {
                return false;
            }
            range = inner;
        }
        if (range != 0 && !isElement(RangeTypes.elementOf(range, analysis.catalog))) {
            return false;
        }
        if (hasNonArray && element != 0 && types.isArrayOrItsDomain(element)) {
            return false;
        }
        return !hasEnum || (element != 0 && types.isEnum(element));
    }

    private boolean isElement(int found) {
        if (found == 0 || (element != 0 && element != found)) {
            return false;
        }
        element = found;
        return true;
    }

    private boolean bindCommon() {
        if (compatible.isEmpty()) {
            return true;
        }
        common = analysis.commonType.ofTypes(compatible);
        if (common == 0) {
            return false;
        }
        for (int type : compatible) {
            if (!analysis.coercions.canCoerce(type, common, Context.IMPLICIT)) {
                return false;
            }
        }
        int inner =
                commonRange != 0
                        ? commonRange
                        : RangeTypes.rangeOf(commonMultirange, analysis.catalog);
        if (inner != 0 && RangeTypes.elementOf(inner, analysis.catalog) != common) {
            return false;
        }
        commonRange = inner;
        return !hasCommonNonArray || !types.isArrayOrItsDomain(common);
    }

    private int actualOf(int declared, int actual) {
        return switch (declared) {
            case Oids.ANYELEMENT, Oids.ANYNONARRAY, Oids.ANYENUM -> known(element, "");
            case Oids.ANYARRAY -> array != 0 ? array : arrayOf(known(element, ""));
            case Oids.ANYRANGE -> known(range, " anyrange");
            case Oids.ANYMULTIRANGE ->
                    multirange != 0
                            ? multirange
                            : known(
                                    RangeTypes.multirangeOf(range, analysis.catalog),
                                    " anymultirange");
            case Oids.ANYCOMPATIBLE, Oids.ANYCOMPATIBLENONARRAY -> commonOrText();
            case Oids.ANYCOMPATIBLEARRAY -> {
                // Keep the argument's own array type if its elements already have the common type.
                boolean fits =
                        actual != 0
                                && actual != Oids.UNKNOWN
                                && types.baseElement(actual) == commonOrText();
                yield fits ? types.base(actual) : arrayOf(commonOrText());
            }
            case Oids.ANYCOMPATIBLERANGE -> known(commonRange, " anycompatiblerange");
            case Oids.ANYCOMPATIBLEMULTIRANGE ->
                    known(
                            RangeTypes.multirangeOf(commonRange, analysis.catalog),
                            " anycompatiblemultirange");
            default -> declared;
        };
    }

    private int commonOrText() {
        return common == 0 ? Oids.TEXT : common;
    }

    private int arrayOf(int type) {
        int found = types.arrayOf(type);
        if (found == 0) {
            throw ObjectErrors.noArrayType(types.name(type));
        }
        return found;
    }

    private int known(int type, String name) {
        if (type != 0) {
            return type;
        }
        if (array == Oids.ANYARRAY) {
            throw SqlErrors.typeMismatch("cannot determine element type of \"anyarray\" argument");
        }
        throw SqlErrors.typeMismatch(
                "could not determine polymorphic type" + name + " because input has type unknown");
    }
}
