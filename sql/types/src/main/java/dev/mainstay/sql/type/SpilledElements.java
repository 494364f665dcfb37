package dev.mainstay.sql.type;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The rows of a transition table that has spilled. A trigger function reads a transition table as
/// `unnest` of an array, and this object, as that array's only element, stands for all elements.
@FunctionalInterface
public interface SpilledElements {

    Iterator<@Nullable Object> iterator();
}
