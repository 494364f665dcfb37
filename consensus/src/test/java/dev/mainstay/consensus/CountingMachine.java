package dev.mainstay.consensus;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A minimal state machine, which remembers every command in order, and keeps state and position
/// together in one file. Any thread.
public class CountingMachine implements StateMachine {

    private static final String FILE = "state";

    private record State(LogPosition at, List<String> commands) {}

    /// As a poison, this fails the entries of Raft itself, which have no command.
    public static final String NO_COMMAND = "(no command)";

    private final Path directory;
    private final List<String> commands = new ArrayList<>();
    private LogPosition applied = LogPosition.NONE;
    private LogPosition durable = LogPosition.NONE;
    private int installs;
    private int flushes;
    private long spareSpace = Long.MAX_VALUE;
    private boolean isAdopted;
    private boolean keepsForFetches;
    private LogIndex fetched = LogIndex.NONE;
    private @Nullable String poison;

    /// Opens what `directory` holds, or an empty state.
    public CountingMachine(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        if (Files.exists(directory.resolve(FILE))) {
            open(read(directory));
        }
    }

    private void open(State state) {
        commands.clear();
        commands.addAll(state.commands);
        applied = state.at;
        durable = state.at;
    }

    @Override
    public synchronized void setCompactionSpace(long bytes) {
        spareSpace = bytes;
    }

    /// Returns the spare space that the log has reported last.
    public synchronized long spareSpace() {
        return spareSpace;
    }

    @Override
    public synchronized void apply(Entry entry) {
        if (entry.at().index().compareTo(applied.index()) <= 0) {
            return;
        }
        for (var command : entry.commands()) {
            var text = StandardCharsets.UTF_8.decode(command).toString();
            if (text.equals(poison)) {
                throw new IllegalStateException("cannot apply " + text);
            }
            commands.add(text);
        }
        applied = entry.at();
    }

    @Override
    public synchronized void advancedTo(LogPosition at) {
        if (NO_COMMAND.equals(poison)) {
            throw new IllegalStateException("cannot advance to " + at);
        }
        if (at.index().compareTo(applied.index()) > 0) {
            applied = at;
        }
    }

    @Override
    public synchronized LogPosition durable() {
        return durable;
    }

    @Override
    public synchronized LogIndex purgeLimit() {
        return keepsForFetches ? fetched : durable.index();
    }

    /// From now on the log is purged up to the last checkpoint that was fetched.
    public synchronized void keepForFetches() {
        keepsForFetches = true;
    }

    @Override
    public void flush() {
        write();
    }

    private synchronized void write() {
        if (isAdopted) {
            return;
        }
        try {
            DurableFiles.replace(directory.resolve(FILE), bytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        durable = applied;
        flushes++;
    }

    /// Writes a checkpoint of the current state, like one that [Peers#fetchCheckpoint] fetches.
    public LogPosition checkpoint(Path into) throws IOException {
        byte[] bytes;
        LogPosition position;
        synchronized (this) {
            bytes = bytes();
            position = applied;
            fetched = applied.index();
        }
        Files.createDirectories(into);
        DurableFiles.replace(into.resolve(FILE), bytes);
        return position;
    }

    @Override
    public LogPosition verify(Path fetched) throws IOException {
        return read(fetched).at;
    }

    @Override
    public synchronized void adopt(Path fetched) throws IOException {
        DurableFiles.replace(directory.resolve(FILE), Files.readAllBytes(fetched.resolve(FILE)));
        isAdopted = true;
    }

    @Override
    public synchronized void install() {
        try {
            open(read(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isAdopted = false;
        installs++;
    }

    private byte[] bytes() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeLong(applied.term());
        out.writeLong(applied.index().value());
        out.writeInt(commands.size());
        for (var command : commands) {
            out.writeUTF(command);
        }
        return bytes.toByteArray();
    }

    private static State read(Path directory) throws IOException {
        var bytes = Files.readAllBytes(directory.resolve(FILE));
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        var at = new LogPosition(in.readLong(), new LogIndex(in.readLong()));
        var commands = new ArrayList<String>();
        for (int left = in.readInt(); left > 0; left--) {
            commands.add(in.readUTF());
        }
        return new State(at, commands);
    }

    /// Makes the machine fail when it applies this command.
    public synchronized void poison(String command) {
        poison = command;
    }

    public synchronized List<String> commands() {
        return List.copyOf(commands);
    }

    public synchronized boolean has(String command) {
        return commands.contains(command);
    }

    public synchronized int count() {
        return commands.size();
    }

    public synchronized LogPosition applied() {
        return applied;
    }

    public synchronized int installs() {
        return installs;
    }

    public synchronized int flushes() {
        return flushes;
    }
}
