package dev.mainstay.statemachine;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A random log, with the model's results for each entry, and the digest of the first store that
/// applied it.
final class LogOfEntries {

    final Model model = new Model();
    final List<List<ByteBuffer>> entries = new ArrayList<>();
    final List<List<CommandResult>> results = new ArrayList<>();
    final List<Digest> digests = new ArrayList<>();
    private final RandomCommands commands;

    LogOfEntries(int settingBytes) {
        commands = new RandomCommands(settingBytes);
    }

    LogOfEntries(long seed, int length, int settingBytes) {
        this(settingBytes);
        var random = new SplittableRandom(seed);
        var choices = Choices.random(random);
        for (int i = 0; i < length; i++) {
            int count = 1 + random.nextInt(5);
            append(Collections.nCopies(count, choices));
        }
    }

    /// Returns a log in which many commands of large transactions share each entry.
    static LogOfEntries ofCrowdedIntents(long seed, int length) {
        var log = new LogOfEntries(3);
        log.commands.crowdsIntents = true;
        var choices = Choices.random(new SplittableRandom(seed));
        while (log.size() < length) {
            log.append(Collections.nCopies(1 + choices.upTo(16), choices));
        }
        return log;
    }

    /// One more entry; each of its commands follows from its author's choices.
    void append(List<Choices> authors) {
        var entry = new ArrayList<ByteBuffer>();
        var expected = new TreeMap<Integer, CommandResult>();
        var last = new TreeMap<Integer, Command>();
        for (var choices : authors) {
            var command = commands.next(choices, model);
            var bytes = CommandCodec.encode(command);
            if (ModelIntents.isLast(command)) {
                last.put(entry.size(), command);
            } else {
                expected.put(entry.size(), model.apply(command, bytes.length, TestGroup.TERM));
            }
            entry.add(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        }
        var order = new ArrayList<>(last.entrySet());
        order.sort(
                Comparator.comparing(one ->
                        model.sharesEntries && one.getValue() instanceof Command.CommitIntents));
        for (var one : order) {
            int bytes = entry.get(one.getKey()).remaining();
            expected.put(one.getKey(), model.apply(one.getValue(), bytes, TestGroup.TERM));
        }
        model.endEntry();
        entries.add(entry);
        results.add(List.copyOf(expected.values()));
    }

    int size() {
        return entries.size();
    }

    /// Has the store apply the entry at `index`.
    List<CommandResult> apply(Store store, int index) {
        return store.apply(index, TestGroup.TERM, 1_000L * index, entries.get(index), _ -> true);
    }

    @Override
    public String toString() {
        return entries.stream().map(LogOfEntries::text).collect(Collectors.joining("\n"));
    }

    private static String text(List<ByteBuffer> entry) {
        return entry.stream()
                .map(bytes -> CommandCodec.decode(bytes.duplicate()).toString())
                .collect(Collectors.joining("\n    ", "entry ", ""));
    }
}
