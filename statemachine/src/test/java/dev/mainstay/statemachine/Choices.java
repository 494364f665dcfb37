package dev.mainstay.statemachine;

import java.util.List;
import java.util.SplittableRandom;

/// The source of the decisions from which random commands are built.
interface Choices {

    /// At least 0, less than `bound`.
    int upTo(int bound);

    /// Any number.
    long any();

    static Choices random(SplittableRandom random) {
        return new Choices() {

            @Override
            public int upTo(int bound) {
                return random.nextInt(bound);
            }

            @Override
            public long any() {
                return random.nextLong();
            }
        };
    }

    /// Returns choices that replay `numbers`, and then always 0. Shrinking makes the numbers
    /// smaller and fewer.
    static Choices of(List<Integer> numbers) {
        return new Choices() {

            private int used;

            @Override
            public int upTo(int bound) {
                return Math.floorMod(any(), bound);
            }

            @Override
            public long any() {
                return used < numbers.size() ? numbers.get(used++) : 0;
            }
        };
    }
}
