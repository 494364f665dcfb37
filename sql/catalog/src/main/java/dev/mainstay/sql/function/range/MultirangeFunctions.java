package dev.mainstay.sql.function.range;

import static dev.mainstay.sql.function.StrictArguments.array;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The constructors and set operations of multiranges.
final class MultirangeFunctions {

    private static final int RANGE_AGG = 4301;
    private static final int RANGE_AGG_OF_MULTIRANGES = 6227;

    private MultirangeFunctions() {}

    static void register(Builtins builtins) {
        builtins.zero("multirange_constructor0", _ -> PgMultirange.EMPTY)
                .one("multirange_constructor1", (call, a) -> make(call, RangeParts.of(a).ranges()))
                .one("multirange_constructor2", (call, a) -> make(call, ranges(array(a))))
                .two("multirange_union", MultirangeFunctions::union)
                .two(
                        "multirange_minus",
                        (call, a, b) ->
                                make(
                                        call,
                                        RangeParts.of(a)
                                                .without(
                                                        RangeFunctions.order(call, 0),
                                                        RangeParts.of(b))))
                .one("range_merge_from_multirange", MultirangeFunctions::hull)
                .rows(
                        "multirange_unnest",
                        (_, a) ->
                                new CheckedList<@Nullable Object>(RangeParts.of(a[0]).ranges())
                                        .iterator())
                .aggregate(RANGE_AGG, Union::new)
                .aggregate(RANGE_AGG_OF_MULTIRANGES, Union::new);
        for (var source :
                new String[] {"multirange_intersect", "multirange_intersect_agg_transfn"}) {
            builtins.two(
                    source,
                    (call, a, b) ->
                            make(
                                    call,
                                    RangeParts.of(a)
                                            .intersection(
                                                    RangeFunctions.order(call, 0),
                                                    RangeParts.of(b))));
        }
    }

    private static PgMultirange make(CallSite call, Collection<PgRange> parts) {
        return ((MultirangeCodec) call.resultType().codec()).of(parts);
    }

    private static List<PgRange> ranges(PgArray array) {
        var ranges = new CheckedList<PgRange>();
        for (var element : array.elements()) {
            if (element == null) {
                throw SqlErrors.nullNotAllowed("multirange values cannot contain null members");
            }
            ranges.add((PgRange) element);
        }
        return ranges;
    }

    private static PgMultirange union(CallSite call, @Nullable Object a, @Nullable Object b) {
        var parts = new CheckedList<>(RangeParts.of(a).ranges());
        parts.addAll(RangeParts.of(b).ranges());
        return make(call, parts);
    }

    private static PgRange hull(CallSite call, @Nullable Object value) {
        var parts = RangeParts.of(value);
        return parts.isEmpty()
                ? PgRange.EMPTY
                : RangeFunctions.order(call, 0)
                        .hull(parts.ranges().getFirst(), parts.ranges().getLast());
    }

    /// The state of `range_agg`.
    private static final class Union implements Aggregate.State {

        private final CallSite call;
        private final List<PgRange> parts = new CheckedList<>();
        private boolean isNothing = true;

        Union(CallSite call) {
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] != null) {
                parts.addAll(RangeParts.of(arguments[0]).ranges());
                isNothing = false;
            }
        }

        @Override
        public @Nullable Object result() {
            return isNothing ? null : make(call, parts);
        }

        @Override
        public long bytes() {
            return 64 + 128L * parts.size();
        }
    }
}
