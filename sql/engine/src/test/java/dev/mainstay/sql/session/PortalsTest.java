package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.session.statement.CompiledStatement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PortalsTest {

    private final Portals portals = new Portals();
    private final List<String> closed = new ArrayList<>();

    private void add(String name, boolean fails) {
        var portal =
                new Portal(
                        name,
                        CompiledStatement.EMPTY,
                        Session.NO_ARGUMENTS,
                        RunningStatement.TEXT,
                        Portal.Options.NONE,
                        portals.newNumber());
        portal.start(
                new RunningStatement(
                        List.of(), new Closing(name, fails), "", false, RunningStatement.TEXT));
        portals.add(portal);
    }

    private final class Closing implements Rows {

        private final String name;
        private final boolean fails;

        private Closing(String name, boolean fails) {
            this.name = name;
            this.fails = fails;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return null;
        }

        @Override
        public void rewind() {}

        @Override
        public void close() {
            closed.add(name);
            if (fails) {
                throw new IllegalStateException("the disk is gone");
            }
        }
    }

    @Test
    void allAreClosed_alsoBehindOneThatFails() {
        add("a", false);
        add("b", true);
        add("c", false);

        assertThatThrownBy(portals::endTransaction).hasMessage("the disk is gone");

        assertThat(closed).containsExactly("a", "b", "c");
        assertThat(portals.find("b")).isNull();
    }
}
