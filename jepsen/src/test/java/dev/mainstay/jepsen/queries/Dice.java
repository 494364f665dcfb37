package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// All random choices of one round. The same seed gives the same choices.
final class Dice {

    private final Random random;
    private final boolean hasNewerForms;
    private int serial;

    Dice(long seed) {
        this(seed, false);
    }

    Dice(long seed, boolean hasNewerForms) {
        random = Random.from(new SplittableRandom(seed));
        this.hasNewerForms = hasNewerForms;
    }

    /// Returns whether the choices include the SQL that PostgreSQL 15 lacks.
    boolean hasNewerForms() {
        return hasNewerForms;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    int between(int low, int high) {
        return low + below(high - low + 1);
    }

    boolean percent(int chance) {
        return below(100) < chance;
    }

    <T> T pick(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    String oneOf(String... choices) {
        return choices[below(choices.length)];
    }

    /// Picks between one and `most` different choices, in a random order.
    <T> List<T> some(List<T> choices, int most) {
        var shuffled = new ArrayList<>(choices);
        Collections.shuffle(shuffled, random);
        return List.copyOf(shuffled.subList(0, Math.min(shuffled.size(), between(1, most))));
    }

    <T> List<T> times(int count, Supplier<T> maker) {
        var made = new ArrayList<T>();
        for (int i = 0; i < count; i++) {
            made.add(maker.get());
        }
        return made;
    }

    /// Returns a number that this round has not used yet.
    int serial() {
        return ++serial;
    }

    String name(String prefix) {
        return prefix + serial();
    }
}
