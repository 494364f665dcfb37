package dev.mainstay.sql.catalog;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map. A change returns a new map that shares all but a logarithmic number of
/// nodes with the old one.
///
/// It is a treap whose priorities are hashes of the keys. So the tree's shape depends on the keys
/// alone, and [#differences] can skip every subtree that two maps share.
final class PersistentMap<K extends Comparable<K>, V> {

    private record Node<K, V>(
            K key, V value, int priority, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {

        @SuppressWarnings("ReferenceEquality") // keeps what can be shared
        Node<K, V> with(@Nullable Node<K, V> less, @Nullable Node<K, V> more) {
            return less == left && more == right
                    ? this
                    : new Node<>(key, value, priority, less, more);
        }
    }

    /// A tree, divided at a key.
    private record Split<K, V>(
            @Nullable Node<K, V> less, @Nullable V value, @Nullable Node<K, V> more) {}

    private final @Nullable Node<K, V> root;
    private final int size;

    PersistentMap() {
        this(null, 0);
    }

    private PersistentMap(@Nullable Node<K, V> root, int size) {
        this.root = root;
        this.size = size;
    }

    @Nullable V get(K key) {
        var node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /// Returns the map with this value under the key; null removes the key.
    PersistentMap<K, V> with(K key, @Nullable V value) {
        int grown = size + (value == null ? 0 : 1) - (get(key) == null ? 0 : 1);
        return new PersistentMap<>(with(root, key, priority(key), value), grown);
    }

    /// Spreads a hash code with the finalizer of MurmurHash3.
    private static int priority(Object key) {
        int hash = key.hashCode();
        hash = (hash ^ hash >>> 16) * 0x85EBCA6B;
        hash = (hash ^ hash >>> 13) * 0xC2B2AE35;
        return hash ^ hash >>> 16;
    }

    private @Nullable Node<K, V> with(
            @Nullable Node<K, V> node, K key, int priority, @Nullable V value) {
        int order = node == null ? 0 : key.compareTo(node.key);
        if (node == null || order == 0 || priority > node.priority) {
            var parts = split(node, key);
            return value == null
                    ? join(parts.less, parts.more)
                    : new Node<>(key, value, priority, parts.less, parts.more);
        }
        return order < 0
                ? node.with(with(node.left, key, priority, value), node.right)
                : node.with(node.left, with(node.right, key, priority, value));
    }

    private Split<K, V> split(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return new Split<>(null, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return new Split<>(node.left, node.value, node.right);
        }
        var parts = split(order < 0 ? node.left : node.right, key);
        return order < 0
                ? new Split<>(parts.less, parts.value, node.with(parts.more, node.right))
                : new Split<>(node.with(node.left, parts.less), parts.value, parts.more);
    }

    private @Nullable Node<K, V> join(@Nullable Node<K, V> less, @Nullable Node<K, V> more) {
        if (less == null || more == null) {
            return less == null ? more : less;
        }
        return less.priority >= more.priority
                ? less.with(less.left, join(less.right, more))
                : more.with(join(less, more.left), more.right);
    }

    /// Returns the keys that only one of the maps has, or whose values are not equal.
    List<K> differences(PersistentMap<K, V> other) {
        var keys = new ArrayList<K>();
        addDifferences(root, other.root, keys);
        return keys;
    }

    @SuppressWarnings("ReferenceEquality") // a shared subtree
    private void addDifferences(
            @Nullable Node<K, V> one, @Nullable Node<K, V> other, List<K> keys) {
        boolean isFirstHigher = other == null || (one != null && one.priority >= other.priority);
        var higher = isFirstHigher ? one : other;
        if (one == other || higher == null) {
            return;
        }
        var parts = split(isFirstHigher ? other : one, higher.key);
        addDifferences(higher.left, parts.less, keys);
        if (!higher.value.equals(parts.value)) {
            keys.add(higher.key);
        }
        addDifferences(higher.right, parts.more, keys);
    }

    /// Returns the values of the keys `from <= key < to`, in order.
    List<V> between(K from, K to) {
        var values = new ArrayList<V>();
        addBetween(root, from, to, values);
        return values;
    }

    private void addBetween(@Nullable Node<K, V> node, K from, K to, List<V> values) {
        if (node == null) {
            return;
        }
        boolean isFromOn = node.key.compareTo(from) >= 0;
        boolean isBeforeEnd = node.key.compareTo(to) < 0;
        if (isFromOn) {
            addBetween(node.left, from, to, values);
        }
        if (isFromOn && isBeforeEnd) {
            values.add(node.value);
        }
        if (isBeforeEnd) {
            addBetween(node.right, from, to, values);
        }
    }

    /// Returns a view of all values, in the order of their keys.
    Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return new InOrder();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private final class InOrder implements Iterator<V> {

        private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();

        InOrder() {
            descend(root);
        }

        private void descend(@Nullable Node<K, V> from) {
            for (var node = from; node != null; node = node.left) {
                path.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public V next() {
            var node = path.pop();
            descend(node.right);
            return node.value;
        }
    }
}
