package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Chooses among overloaded functions or operators by the types of the arguments, by PostgreSQL's
/// rules of "Type Conversion".
final class OverloadResolution {

    private final AnalysisState analysis;
    private final TypeCatalog types;

    /// The argument types, with domains replaced by their base types.
    private final int[] inputs;

    private final int count;
    private int unknowns;

    private OverloadResolution(AnalysisState analysis, int[] arguments, int count) {
        this.analysis = analysis;
        this.types = analysis.types;
        this.count = count;
        this.inputs = new int[count];
        for (int i = 0; i < count; i++) {
            inputs[i] = arguments[i] == Oids.UNKNOWN ? Oids.UNKNOWN : types.base(arguments[i]);
            if (inputs[i] == Oids.UNKNOWN) {
                unknowns++;
            }
        }
    }

    /// Returns the candidates whose parameters accept the arguments by implicit casts.
    static List<OverloadCandidate> callable(
            AnalysisState analysis,
            int[] arguments,
            int count,
            List<OverloadCandidate> candidates) {
        var found = new ArrayList<OverloadCandidate>();
        for (var candidate : candidates) {
            if (analysis.coercions.canCoerce(
                    arguments, candidate.types(), count, Context.IMPLICIT)) {
                found.add(candidate);
            }
        }
        if (analysis.keepsBindings && found.size() > 1) {
            // Stored SQL spells out its casts. A later CREATE CAST must not change what it calls.
            var plain = new ArrayList<>(found);
            for (int i = 0; i < count; i++) {
                int at = i;
                plain.removeIf(
                        one -> needsUserCast(analysis.types, arguments[at], one.types()[at]));
            }
            return plain.isEmpty() ? found : plain;
        }
        return found;
    }

    private static boolean needsUserCast(TypeCatalog types, int source, int target) {
        int from = types.base(source);
        int to = types.base(target);
        if (CastCatalog.of(types.catalog, from, to) != null) {
            return BuiltInCasts.of(from, to) == null;
        }
        return types.element(from) != 0
                && types.element(to) != 0
                && needsUserCast(types, types.element(from), types.element(to));
    }

    /// Returns the best of several callable candidates, or null if the call is ambiguous.
    static @Nullable OverloadCandidate best(
            AnalysisState analysis,
            int[] arguments,
            int count,
            List<OverloadCandidate> candidates) {
        return new OverloadResolution(analysis, arguments, count).choose(candidates);
    }

    private @Nullable OverloadCandidate choose(List<OverloadCandidate> candidates) {
        var left = mostOf(candidates, this::exactMatches);
        if (left.size() > 1) {
            left = mostOf(left, this::exactOrPreferredMatches);
        }
        if (left.size() > 1 && unknowns > 0) {
            left = byCategory(left);
            if (left.size() > 1 && unknowns < count) {
                return byKnownType(left);
            }
        }
        return left.size() == 1 ? left.getFirst() : null;
    }

    private static List<OverloadCandidate> mostOf(
            List<OverloadCandidate> candidates, ToIntFunction<OverloadCandidate> matches) {
        var best = new ArrayList<OverloadCandidate>();
        int most = 0;
        for (var candidate : candidates) {
            int number = matches.applyAsInt(candidate);
            if (number > most) {
                best.clear();
                most = number;
            }
            if (number == most) {
                best.add(candidate);
            }
        }
        return best;
    }

    private int exactMatches(OverloadCandidate candidate) {
        int matches = 0;
        for (int i = 0; i < count; i++) {
            if (inputs[i] != Oids.UNKNOWN && candidate.types()[i] == inputs[i]) {
                matches++;
            }
        }
        return matches;
    }

    private int exactOrPreferredMatches(OverloadCandidate candidate) {
        int matches = 0;
        for (int i = 0; i < count; i++) {
            int input = inputs[i];
            int type = candidate.types()[i];
            if (input != Oids.UNKNOWN
                    && (type == input || types.isPreferred(types.category(input), type))) {
                matches++;
            }
        }
        return matches;
    }

    /// Keeps the candidates that take, for each unknown argument, the string category or else the
    /// category that all candidates agree on.
    private List<OverloadCandidate> byCategory(List<OverloadCandidate> candidates) {
        var categories = new TypeCategory[count];
        Arrays.fill(categories, TypeCategory.NONE);
        boolean[] wantsPreferred = new boolean[count];
        for (int i = 0; i < count; i++) {
            if (inputs[i] == Oids.UNKNOWN
                    && !categorize(candidates, i, categories, wantsPreferred)) {
                return candidates;
            }
        }
        Predicate<OverloadCandidate> fits =
                candidate -> {
                    for (int i = 0; i < count; i++) {
                        int type = candidate.types()[i];
                        if (inputs[i] == Oids.UNKNOWN
                                && (types.category(type) != categories[i]
                                        || (wantsPreferred[i]
                                                && !types.type(type).isPreferred()))) {
                            return false;
                        }
                    }
                    return true;
                };
        var left = candidates.stream().filter(fits).toList();
        return left.isEmpty() ? candidates : left;
    }

    private boolean categorize(
            List<OverloadCandidate> candidates,
            int i,
            TypeCategory[] categories,
            boolean[] wantsPreferred) {
        boolean isConflict = false;
        for (var candidate : candidates) {
            var type = types.type(candidate.types()[i]);
            TypeCategory category = type.category();
            if (categories[i] == TypeCategory.NONE
                    || (category != categories[i] && category == TypeCategory.STRING)) {
                categories[i] = category;
                wantsPreferred[i] = type.isPreferred();
            } else if (category == categories[i]) {
                wantsPreferred[i] |= type.isPreferred();
            } else {
                isConflict = true;
            }
        }
        return !isConflict || categories[i] == TypeCategory.STRING;
    }

    /// Assumes that the unknown arguments have the type of the known ones, if those all have one
    /// type.
    private @Nullable OverloadCandidate byKnownType(List<OverloadCandidate> candidates) {
        int known = Oids.UNKNOWN;
        for (int input : inputs) {
            if (input != Oids.UNKNOWN) {
                if (known != Oids.UNKNOWN && known != input) {
                    return null;
                }
                known = input;
            }
        }
        int[] assumed = new int[count];
        Arrays.fill(assumed, known);
        var left = callable(analysis, assumed, count, candidates);
        return left.size() == 1 ? left.getFirst() : null;
    }
}
