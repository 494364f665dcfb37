package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.CheckedList;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that an object keeps alive, by following its references. Nothing has to be
/// counted where it is allocated, so a new field or collection is covered from the start.
///
/// The walk enters the fields of the engine's own classes, arrays, and the JDK's collections. It
/// only reads, so the objects may belong to another thread; a collection that changes meanwhile is
/// counted in part.
public final class DeepSize {

    private static final int HEADER = 16;
    private static final int REFERENCE = 4;
    private static final int MAP_ENTRY = 48;

    /// A smaller string or primitive array is counted each time it is found, since remembering it
    /// would cost about as much as its size.
    private static final int REMEMBERED_BYTES_MIN = 256;

    /// An object that belongs to the node, and so counts for none of those who refer to it.
    public interface Shared {}

    private record Shape(int bytes, List<Field> references) {}

    private static final ClassValue<Shape> SHAPES =
            new ClassValue<>() {
                @Override
                protected Shape computeValue(Class<?> type) {
                    return shapeOf(type);
                }
            };

    private final Predicate<Object> isShared;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Object> todo = new ArrayDeque<>();
    private final int objectsMax;
    private long bytes;

    /// @param isWhole false if the walk gave up, so that `bytes` is only a lower bound
    public record Size(long bytes, boolean isWhole) {}

    private DeepSize(Predicate<Object> isShared, int objectsMax) {
        this.isShared = isShared;
        this.objectsMax = objectsMax;
    }

    /// Measures an object.
    ///
    /// @param isShared objects that other owners keep alive too, which are neither counted nor
    ///   entered
    /// @param objectsMax the walk gives up after this many objects, which bounds its time and
    ///   memory
    public static Size of(Object root, Predicate<Object> isShared, int objectsMax) {
        var walk = new DeepSize(isShared, objectsMax);
        walk.meet(root);
        while (!walk.todo.isEmpty() && !walk.isSpent()) {
            walk.enter(walk.todo.pop());
        }
        return new Size(walk.bytes, !walk.isSpent());
    }

    /// Returns the objects that `root` reaches through fields alone, without entering a collection:
    /// the fixed parts of a service, as opposed to what it holds for its users.
    public static Set<Object> parts(Object root) {
        Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
        var todo = new ArrayDeque<>(List.of(root));
        while (!todo.isEmpty()) {
            var next = todo.pop();
            if (parts.add(next)) {
                for (var field : SHAPES.get(next.getClass()).references) {
                    var value = read(field, next);
                    if (value != null) {
                        todo.push(value);
                    }
                }
            }
        }
        return parts;
    }

    private boolean isSpent() {
        return seen.size() >= objectsMax;
    }

    private void meet(@Nullable Object object) {
        if (object == null || object instanceof Enum || object instanceof Shared || isSpent()) {
            return;
        }
        long flat = flatBytes(object);
        if (flat >= 0) {
            bytes += flat < REMEMBERED_BYTES_MIN || seen.add(object) ? flat : 0;
        } else if (!isShared.test(object) && seen.add(object)) {
            todo.push(object);
        }
    }

    /// Returns the size of an object without references; -1 for any other object.
    private static long flatBytes(Object object) {
        return switch (object) {
            case String text -> 2 * HEADER + 8L + text.length();
            case StringBuilder text -> 2 * HEADER + 8L + text.capacity();
            case BigInteger number -> 3 * HEADER + number.bitLength() / 8L;
            case BigDecimal number -> 2 * HEADER + flatBytes(number.unscaledValue());
            case Number _ -> HEADER;
            case Boolean _ -> 0;
            case ByteBuffer buffer -> 3L * HEADER + (buffer.isDirect() ? 0 : buffer.capacity());
            case byte[] array -> (long) HEADER + array.length;
            case boolean[] array -> (long) HEADER + array.length;
            case char[] _, short[] _ -> HEADER + 2L * Array.getLength(object);
            case int[] _, float[] _ -> HEADER + 4L * Array.getLength(object);
            case long[] _, double[] _ -> HEADER + 8L * Array.getLength(object);
            default -> -1;
        };
    }

    private void enter(Object object) {
        var shape = SHAPES.get(object.getClass());
        bytes += shape.bytes;
        for (var field : shape.references) {
            meet(read(field, object));
        }
        if (object instanceof Object[] array) {
            bytes += (long) REFERENCE * array.length;
            for (var element : array) {
                meet(element);
            }
        } else if (object instanceof CheckedList<?>
                || object.getClass().getName().startsWith("java.util.")) {
            try {
                enterCollection(object);
            } catch (ConcurrentModificationException
                    | NoSuchElementException
                    | IndexOutOfBoundsException _) {
                // Its owner is changing the collection. The count so far stands.
            }
        }
    }

    private void enterCollection(Object object) {
        if (object instanceof Map<?, ?> map) {
            bytes += (long) MAP_ENTRY * map.size();
            for (var entry : map.entrySet()) {
                meet(entry.getKey());
                meet(entry.getValue());
            }
        } else if (object instanceof Collection<?> all) {
            bytes += (long) (all instanceof Set ? MAP_ENTRY : REFERENCE) * all.size();
            all.forEach(this::meet);
        }
    }

    private static @Nullable Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field + " was made accessible", e);
        }
    }

    private static Shape shapeOf(Class<?> type) {
        int bytes = HEADER;
        var references = new ArrayList<Field>();
        for (var own = type; own != null && isEntered(own); own = own.getSuperclass()) {
            for (var field : own.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    var kind = field.getType();
                    bytes += kind == long.class || kind == double.class ? 8 : 4;
                    if (!kind.isPrimitive() && field.trySetAccessible()) {
                        references.add(field);
                    }
                }
            }
        }
        return new Shape(bytes, List.copyOf(references));
    }

    /// Whether the walk follows the fields of a class: the engine's classes, and the store's keys
    /// and commands. The server's classes lead to other connections, and the store's other classes
    /// to state that all sessions share.
    private static boolean isEntered(Class<?> type) {
        var name = type.getName();
        return name.startsWith("dev.mainstay.sql.")
                || name.startsWith("dev.mainstay.statemachine.mvcc.Key")
                || name.startsWith("dev.mainstay.statemachine.command.");
    }
}
