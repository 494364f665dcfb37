package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.List;

/// A [Fault] assembled from its targets, description and healing function.
record CompositeFault(List<Integer> targets, String description, Healing healing) implements Fault {

    CompositeFault {
        targets = List.copyOf(targets);
    }

    interface Healing {
        Evidence heal() throws IOException, InterruptedException;
    }

    @Override
    public Evidence heal() throws IOException, InterruptedException {
        return healing.heal();
    }
}
