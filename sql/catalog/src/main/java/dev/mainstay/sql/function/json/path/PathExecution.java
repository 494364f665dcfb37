package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.BinaryJson;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.json.path.JsonPath;
import dev.mainstay.sql.type.json.path.JsonPath.*;
import dev.mainstay.sql.type.json.path.JsonPath.Conversion;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One evaluation of a path over a value. Items go to a [Sink] as they are found, so an existence
/// test stops at the first.
final class PathExecution {

    private record Base(Json value, long number) {}

    /// Receives an item, and returns true to ask for more.
    @FunctionalInterface
    interface Sink {
        boolean add(PathItem item);
    }

    private static final long BASE_DISTANCE = 10_000_000_000L;

    final boolean isLax;
    final boolean usesZone;
    final CallSite call;
    private final PathItem root;
    private final Json.@Nullable Members variables;
    private final PathPredicates predicates = new PathPredicates(this);
    private final PathMethods methods = new PathMethods(this);

    private @Nullable PathItem current;

    /// The variables that are dates or times, which `variables` has as strings.
    private Map<String, PathItem> times = Map.of();

    /// The value relative to which `keyvalue()` currently computes object ids, and that value's own
    /// id.
    private Base base;

    private long lastBase;
    private int innermostSize = -1;

    /// True below `.**`, where structural errors are ignored even in strict mode.
    private boolean ignoresStructure;

    /// @param variables null if the caller cannot pass variables; every variable is then JSON null
    PathExecution(
            JsonPath path,
            Json root,
            Json.@Nullable Members variables,
            boolean usesZone,
            CallSite call) {
        isLax = path.isLax();
        ignoresStructure = isLax;
        base = new Base(searched(root, path), 0);
        this.root = PathItem.of(base.value);
        // The object of the variables has the id 1.
        lastBase = variables == null ? 0 : 1;
        this.variables = variables == null ? null : (Json.Members) searched(variables, path);
        this.usesZone = usesZone;
        this.call = call;
    }

    PathExecution withTimes(Map<String, PathItem> variables) {
        times = variables;
        return this;
    }

    private static Json searched(Json value, JsonPath path) {
        return path.hasKeyValue() ? JsonbOffset.withIdentities(value) : BinaryJson.borrow(value);
    }

    boolean find(Node node, Sink sink) {
        return eval(node, root, sink);
    }

    boolean exists(Node node) {
        return exists(node, root);
    }

    /// Returns true if the path yields any item. Strict mode evaluates all items, because a later
    /// one may raise an error.
    boolean exists(Node node, PathItem context) {
        if (!isLax) {
            return !collect(node, context, false).isEmpty();
        }
        if (node instanceof Sign(_, var argument)) {
            return collect(argument, context, true).stream()
                    .anyMatch(item -> item instanceof PathItem.Value(Json.Numeral _));
        }
        return !eval(node, context, _ -> false);
    }

    /// Evaluates a node. Returns true if the sink wants more items.
    boolean eval(Node node, PathItem context, Sink sink) {
        return switch (node) {
            case Literal literal -> sink.add(PathItem.of(literal.value()));
            case Variable variable -> {
                var value = variable(variable.name());
                var item = times.getOrDefault(variable.name(), PathItem.of(value));
                yield inside(variables == null ? value : variables, 1, item, sink);
            }
            case Place place when place == Place.ROOT && root instanceof PathItem.Value(var json) ->
                    inside(json, 0, root, sink);
            case Place place -> sink.add(place(place));
            case Chain chain ->
                    eval(
                            chain.head(),
                            context,
                            item -> follow(chain.steps(), 0, item, isLax, sink));
            case Sign sign -> sign(sign, context, sink);
            case Binary binary when PathPredicates.isArithmetic(binary.operator()) ->
                    sink.add(PathItem.of(new Json.Numeral(calculate(binary, context))));
            case Binary _, Not _, IsUnknown _, Exists _, LikeRegex _ -> {
                var answer = predicates.test(node, context);
                yield sink.add(PathItem.of(answer == null ? Json.Null.VALUE : Json.of(answer)));
            }
        };
    }

    /// Passes an item to the sink, with `value` as the base for object ids during the call.
    private boolean inside(Json value, long number, PathItem item, Sink sink) {
        var outer = base;
        base = new Base(value, number);
        try {
            return sink.add(item);
        } finally {
            base = outer;
        }
    }

    /// Passes an object that the path itself created to the sink.
    boolean made(Json.Members members, Sink sink) {
        return inside(members, ++lastBase, PathItem.of(members), sink);
    }

    /// Returns the id that `keyvalue()` reports for an object.
    long numberOf(Json.Members members) {
        return base.number * BASE_DISTANCE + JsonbOffset.of(members, base.value);
    }

    Json variable(String name) {
        if (variables == null) {
            return Json.Null.VALUE;
        }
        var value = variables.get(name);
        if (value == null) {
            throw SqlErrors.undefinedObject("could not find jsonpath variable \"" + name + "\"");
        }
        return value;
    }

    private PathItem place(Place place) {
        return switch (place) {
            case ROOT -> root;
            case CURRENT -> current == null ? root : current;
            case LAST -> PathItem.of(Json.of(innermostSize - 1L));
        };
    }

    /// Returns all items of a node. With `unwraps`, lax mode replaces arrays by their elements.
    List<PathItem> collect(Node node, PathItem context, boolean unwraps) {
        var items = new CheckedList<PathItem>();
        eval(
                node,
                context,
                item -> {
                    if (unwraps && isLax && item instanceof PathItem.Value(Json.Array array)) {
                        for (var element : array.entries()) {
                            items.add(PathItem.of(element));
                        }
                    } else {
                        items.add(item);
                    }
                    return true;
                });
        return items;
    }

    private boolean sign(Sign sign, PathItem context, Sink sink) {
        for (var item : collect(sign.argument(), context, true)) {
            if (!(item instanceof PathItem.Value(Json.Numeral(var number)))) {
                throw PathErrors.sign(sign.isMinus());
            }
            var signed = sign.isMinus() ? number.negate() : number;
            if (!sink.add(PathItem.of(new Json.Numeral(signed)))) {
                return false;
            }
        }
        return true;
    }

    private Numeric calculate(Binary binary, PathItem context) {
        var operator = binary.operator();
        var left = collect(binary.left(), context, true);
        var right = collect(binary.right(), context, true);
        var a = single(left);
        if (a == null) {
            throw PathErrors.operand(true, operator.toString());
        }
        var b = single(right);
        if (b == null) {
            throw PathErrors.operand(false, operator.toString());
        }
        return switch (operator) {
            case ADD -> a.add(b);
            case SUBTRACT -> a.subtract(b);
            case MULTIPLY -> a.multiply(b);
            case DIVIDE -> a.divide(b);
            default -> a.remainder(b);
        };
    }

    private static @Nullable Numeric single(List<PathItem> items) {
        return items.size() == 1 && items.getFirst() instanceof PathItem.Value(Json.Numeral(var n))
                ? n
                : null;
    }

    /// Applies the steps from `index` on.
    ///
    /// @param unwraps true if a step that does not expect an array may be applied to its elements
    ///   instead
    boolean follow(List<Step> steps, int index, PathItem item, boolean unwraps, Sink sink) {
        Interrupts.check();
        if (index == steps.size()) {
            return sink.add(item);
        }
        var step = steps.get(index);
        Sink next = found -> follow(steps, index + 1, found, isLax, sink);
        boolean isForArrays =
                step instanceof Elements
                        || step == Every.ELEMENT
                        || step instanceof Levels
                        || step == Method.TYPE
                        || step == Method.SIZE;
        if (unwraps && !isForArrays && item instanceof PathItem.Value(Json.Array array)) {
            for (var element : array.entries()) {
                if (!follow(steps, index, PathItem.of(element), false, sink)) {
                    return false;
                }
            }
            return true;
        }
        return switch (step) {
            case Key key -> key(key.name(), item, next);
            case Every every -> every == Every.KEY ? keys(item, next) : elements(item, next);
            case Elements elements -> elements(elements, item, next);
            case Levels levels -> levels(levels, item, next);
            case Filter filter -> !isTrue(filter.predicate(), item) || next.add(item);
            case Method method -> methods.apply(method, item, next);
            case Conversion method -> next.add(new PathConversions(method, this).apply(item));
            case DateTime dateTime -> next.add(methods.dateTime(dateTime, item));
        };
    }

    private boolean isTrue(Node predicate, PathItem item) {
        var outer = current;
        current = item;
        try {
            return Boolean.TRUE.equals(predicates.test(predicate, item));
        } finally {
            current = outer;
        }
    }

    private boolean key(String name, PathItem item, Sink next) {
        if (item instanceof PathItem.Value(Json.Members members)) {
            var value = members.get(name);
            if (value != null) {
                return next.add(PathItem.of(value));
            }
            if (!ignoresStructure) {
                throw PathErrors.noMember(name);
            }
        } else if (!ignoresStructure) {
            throw PathErrors.notAnObject();
        }
        return true;
    }

    private boolean keys(PathItem item, Sink next) {
        if (item instanceof PathItem.Value(Json.Members members)) {
            return all(members.entries(), next);
        }
        if (!ignoresStructure) {
            throw PathErrors.wildcardOnNoObject();
        }
        return true;
    }

    private static boolean all(Iterable<Json> values, Sink next) {
        for (var value : values) {
            if (!next.add(PathItem.of(value))) {
                return false;
            }
        }
        return true;
    }

    private boolean elements(PathItem item, Sink next) {
        if (item instanceof PathItem.Value(Json.Array array)) {
            return all(array.entries(), next);
        }
        if (isLax) {
            return next.add(item);
        }
        if (!ignoresStructure) {
            throw PathErrors.notAnArray(true);
        }
        return true;
    }

    private boolean elements(Elements wanted, PathItem item, Sink next) {
        var array = item instanceof PathItem.Value(Json.Array a) ? a : null;
        if (array == null && !isLax) {
            if (!ignoresStructure) {
                throw PathErrors.notAnArray(false);
            }
            return true;
        }
        int outer = innermostSize;
        int size = array == null ? 1 : array.size();
        innermostSize = size;
        try {
            for (var range : wanted.ranges()) {
                int from = subscript(range.from(), item);
                var end = range.to();
                int to = end == null ? from : subscript(end, item);
                if (!ignoresStructure && (from < 0 || from > to || to >= size)) {
                    throw PathErrors.subscript("out of bounds");
                }
                for (int i = Math.max(from, 0); i <= Math.min(to, size - 1); i++) {
                    innermostSize = outer;
                    boolean wantsMore = next.add(array == null ? item : PathItem.of(array.get(i)));
                    innermostSize = size;
                    if (!wantsMore) {
                        return false;
                    }
                }
            }
            return true;
        } finally {
            innermostSize = outer;
        }
    }

    private int subscript(Node node, PathItem item) {
        var number = single(collect(node, item, false));
        if (number == null) {
            throw PathErrors.subscript("not a single numeric value");
        }
        var whole = number.toBigDecimal().setScale(0, RoundingMode.DOWN);
        try {
            return whole.intValueExact();
        } catch (ArithmeticException e) {
            throw PathErrors.subscript("out of integer range");
        }
    }

    private boolean levels(Levels levels, PathItem item, Sink next) {
        boolean outer = ignoresStructure;
        ignoresStructure = true;
        try {
            boolean wantsMore = levels.first() != 0 || next.add(item);
            return wantsMore
                    && (!(item instanceof PathItem.Value(var json))
                            || below(levels, json, 1, next));
        } finally {
            ignoresStructure = outer;
        }
    }

    private static boolean below(Levels levels, Json value, int level, Sink next) {
        Iterable<Json> children =
                switch (value) {
                    case Json.Array array -> array.entries();
                    case Json.Members members -> members.entries();
                    default -> List.of();
                };
        int first = levels.first();
        int last = levels.last() == JsonPath.LAST_LEVEL ? Integer.MAX_VALUE : levels.last();
        for (var child : children) {
            boolean isWanted = first == JsonPath.LAST_LEVEL ? child.isScalar() : level >= first;
            if (isWanted && level <= last && !next.add(PathItem.of(child))) {
                return false;
            }
            if (level < last && !below(levels, child, level + 1, next)) {
                return false;
            }
        }
        return true;
    }
}
