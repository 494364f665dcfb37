package dev.mainstay.simulator.machine;

import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.util.LinkedHashSet;
import java.util.Set;

/// The selector for the channels of [Sockets].
final class SimulatedSelector extends AbstractSelector {

    private final Set<SelectionKey> keys = new LinkedHashSet<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private final Waiters waiters = new Waiters();
    private boolean isWoken;
    private long polledInStep;

    /// A channel that can be registered.
    interface Selectable {
        Connection connection();

        int readyOps();
    }

    SimulatedSelector() {
        super(Sockets.PROVIDER);
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
        ((Selectable) channel).connection().waiters.selector = waiters;
        var key = new Key(channel).interestOps(ops);
        key.attach(attachment);
        keys.add(key);
        return key;
    }

    @Override
    public Set<SelectionKey> keys() {
        return keys;
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    /// A caller that keeps polling waits for time to pass, so it ends its step.
    @Override
    public int selectNow() {
        long step = SimulatedProcess.current().host().scheduler.steps();
        if (polledInStep == step) {
            SimulatedThread.current().sleep(1);
        }
        polledInStep = step;
        isWoken = true;
        return select();
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public int select(long millis) {
        var _ = waiters.await(() -> collect() || isWoken, millis);
        isWoken = false;
        return selected.size();
    }

    private boolean collect() {
        for (var key : cancelledKeys()) {
            keys.remove(key);
            selected.remove(key);
            deregister((Key) key);
        }
        cancelledKeys().clear();
        for (var each : keys) {
            var key = (Key) each;
            key.ready = key.interest & ((Selectable) key.channel).readyOps();
            if (key.ready != 0) {
                selected.add(key);
            }
        }
        return !selected.isEmpty();
    }

    @Override
    public Selector wakeup() {
        isWoken = true;
        waiters.wake();
        return this;
    }

    @Override
    protected void implCloseSelector() {
        wakeup();
    }

    private final class Key extends AbstractSelectionKey {
        private final SelectableChannel channel;
        private int interest;
        private int ready;

        Key(SelectableChannel channel) {
            this.channel = channel;
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return SimulatedSelector.this;
        }

        @Override
        public int interestOps() {
            return interest;
        }

        @Override
        public SelectionKey interestOps(int ops) {
            interest = ops;
            return this;
        }

        @Override
        public int readyOps() {
            return ready;
        }
    }
}
