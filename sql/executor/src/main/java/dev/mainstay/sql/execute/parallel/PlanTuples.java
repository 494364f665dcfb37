package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Encodings;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Zones;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Converts the records of a plan to nested arrays of values and back, for another node of the same
/// build. It follows the declared types of the records' components, so a new kind of expression
/// needs no code here, and no message can name a class. Tables and indexes go by oid.
final class PlanTuples {

    /// Thrown for a part that would not mean the same on another node.
    static final class NotPortableException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final Set<String> PACKAGES =
            Set.of(
                    Plan.class.getPackageName(),
                    Expr.class.getPackageName(),
                    Formats.class.getPackageName());

    /// The components that hold operators. Each node numbers the operators under collations in its
    /// own way.
    private static final Set<String> OPERATORS =
            Set.of("operator", "operators", "equality", "equalities");

    /// Identifies a record by its name and its components, so that a record of another shape is
    /// refused.
    private static final ClassValue<Integer> TAGS =
            new ClassValue<>() {
                @Override
                protected Integer computeValue(Class<?> type) {
                    return (type.getName() + Arrays.toString(type.getRecordComponents()))
                            .hashCode();
                }
            };

    private final CatalogView catalog;

    /// The table of the scan that is being read, whose index comes after it.
    private @Nullable Relation table;

    PlanTuples(CatalogView catalog) {
        this.catalog = catalog;
    }

    /// @param arguments returns the value of `$n`, which becomes a constant
    @Nullable Object encode(@Nullable Object part, IntFunction<@Nullable Object> arguments) {
        return switch (part) {
            case null -> null;
            case Integer _, Long _, Double _, Boolean _, String _ -> part;
            case Enum<?> constant -> constant.name();
            case int[] numbers -> Arrays.stream(numbers).boxed().toArray();
            case List<?> list -> list.stream().map(element -> encode(element, arguments)).toArray();
            case Relation relation
                    when relation.session() == 0
                            && relation.equals(catalog.relation(relation.oid())) ->
                    relation.oid();
            case Index index -> index.oid();
            case Zone zone when Zones.find(zone.name()) != null -> zone.name();
            case Encoding encoding -> encoding.toString();
            case ObjectNames _ -> null;
            case Expr.Param(int number, boolean isExecution, int type, int typmod, int location)
                    when !isExecution ->
                    encode(
                            new Expr.Const(type, typmod, arguments.apply(number), location),
                            arguments);
            case Record record when PACKAGES.contains(record.getClass().getPackageName()) ->
                    encodeRecord(record, arguments);
            default -> throw new NotPortableException();
        };
    }

    private @Nullable Object[] encodeRecord(
            Record record, IntFunction<@Nullable Object> arguments) {
        var components = record.getClass().getRecordComponents();
        @Nullable Object[] tuple = new @Nullable Object[1 + components.length];
        tuple[0] = TAGS.get(record.getClass());
        for (int i = 0; i < components.length; i++) {
            Object value;
            try {
                value = components[i].getAccessor().invoke(record);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
            if (OPERATORS.contains(components[i].getName()) && isNegative(value)) {
                throw new NotPortableException();
            }
            tuple[1 + i] =
                    components[i].getType() == Object.class ? value : encode(value, arguments);
        }
        return tuple;
    }

    private static boolean isNegative(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().anyMatch(PlanTuples::isNegative)
                : value instanceof Integer number && number < 0;
    }

    <T> T decode(Class<T> type, @Nullable Object tuple) {
        return type.cast(Objects.requireNonNull(decodeAs(type, tuple)));
    }

    private @Nullable Object decodeAs(Type declared, @Nullable Object value) {
        if (value == null) {
            return declared == ObjectNames.class ? ObjectNames.NONE : null;
        }
        if (declared instanceof ParameterizedType list) {
            return Arrays.stream((Object[]) value)
                    .map(element -> decodeAs(list.getActualTypeArguments()[0], element))
                    .toList();
        }
        var type = (Class<?>) declared;
        if (type == Relation.class) {
            table = Objects.requireNonNull(catalog.relation((Integer) value));
            return table;
        }
        if (type == Index.class) {
            return Objects.requireNonNull(table).indexes().stream()
                    .filter(index -> value.equals(index.oid()))
                    .findFirst()
                    .orElseThrow();
        }
        if (type == Zone.class) {
            return Objects.requireNonNull(Zones.find((String) value));
        }
        if (type == Encoding.class) {
            return Encodings.named((String) value);
        }
        if (type == int[].class) {
            return Arrays.stream((Object[]) value).mapToInt(Integer.class::cast).toArray();
        }
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(value))
                    .findFirst()
                    .orElseThrow();
        }
        return type.isRecord() || type.isSealed() ? decodeRecord(type, (Object[]) value) : value;
    }

    private Object decodeRecord(Class<?> declared, @Nullable Object[] tuple) {
        var candidates =
                declared.isRecord() ? new Class<?>[] {declared} : declared.getPermittedSubclasses();
        var type =
                Arrays.stream(candidates)
                        .filter(one -> TAGS.get(one).equals(tuple[0]))
                        .findFirst()
                        .orElseThrow();
        var components = type.getRecordComponents();
        var types = new Class<?>[components.length];
        @Nullable Object[] values = new @Nullable Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = decodeAs(components[i].getGenericType(), tuple[1 + i]);
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
