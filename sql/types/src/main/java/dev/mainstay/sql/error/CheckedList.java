package dev.mainstay.sql.error;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// An `ArrayList` that calls [Interrupts#check] before it grows and while it sorts, so that a loop
/// which fills it cannot exhaust the heap. Built-in functions and types use no other growing list,
/// which `ArchitectureTest` enforces. Do not use it for a list that sessions change together.
public final class CheckedList<E extends @Nullable Object> extends ArrayList<E> {

    private static final long serialVersionUID = 1;

    public CheckedList() {}

    public CheckedList(int capacity) {
        super(capacity);
    }

    public CheckedList(Collection<? extends E> elements) {
        super(elements);
    }

    @Override
    public boolean add(E element) {
        Interrupts.check();
        return super.add(element);
    }

    @Override
    public boolean addAll(Collection<? extends E> elements) {
        Interrupts.check();
        return super.addAll(elements);
    }

    @Override
    public void sort(Comparator<? super E> order) {
        super.sort((a, b) -> {
            Interrupts.check();
            return order.compare(a, b);
        });
    }
}
