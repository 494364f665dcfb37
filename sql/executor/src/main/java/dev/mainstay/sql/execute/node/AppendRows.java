package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Produces the rows of several inputs, one input after the other.
final class AppendRows implements Rows {

    private final List<Rows> inputs;
    private int at;

    AppendRows(List<Rows> inputs) {
        this.inputs = inputs;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (at < inputs.size()) {
            var row = inputs.get(at).next();
            if (row != null) {
                return row;
            }
            at++;
        }
        return null;
    }

    @Override
    public void allowUnread() {
        inputs.forEach(Rows::allowUnread);
    }

    @Override
    public void rewind() {
        inputs.forEach(Rows::rewind);
        at = 0;
    }

    @Override
    public void close() {
        inputs.forEach(Rows::close);
    }
}
