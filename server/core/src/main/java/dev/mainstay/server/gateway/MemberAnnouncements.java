package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.gateway.Members.MemberView;
import dev.mainstay.statemachine.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records pending changes of members in the replicated settings `member.<number>`. Each line of a
/// value is a peer URL of a member that has not joined yet, or says whether the member will vote.
///
/// The settings are replicated, so every leader knows them, through whichever node the member
/// joins.
public final class MemberAnnouncements {

    /// Marks a member that will join without a vote.
    private static final String REPLICA = "replica";

    /// Marks a replica that is being promoted.
    private static final String VOTER = "voter";

    /// Precedes the name of the member that a cascading replica will follow.
    private static final String UPSTREAM = "upstream ";

    public static final String PREFIX = "member.";

    private final Supplier<Store> store;
    private final SettingWrites settings;

    MemberAnnouncements(Supplier<Store> store, SettingWrites settings) {
        this.store = store;
        this.settings = settings;
    }

    private static String name(long number) {
        return PREFIX + HexFormat.of().toHexDigits(number);
    }

    List<MemberView> all() {
        var members = new ArrayList<MemberView>();
        try (var view = store.get().openReadView()) {
            for (var setting : view.settings(PREFIX)) {
                long number =
                        HexFormat.fromHexDigitsToLong(setting.name().substring(PREFIX.length()));
                members.add(view(number, lines(setting.value())));
            }
        }
        return members;
    }

    static MemberView view(long number, List<String> lines) {
        var urls = lines.stream().filter(line -> line.contains("://")).toList();
        return new MemberView(number, "", urls, List.of(), null, lines.contains(REPLICA));
    }

    private static List<String> lines(byte[] value) {
        return new String(value, StandardCharsets.UTF_8).lines().toList();
    }

    private List<String> lines(long number) {
        try (var view = store.get().openReadView()) {
            var value = view.setting(name(number));
            return value == null ? List.of() : lines(value);
        }
    }

    boolean has(long number) {
        return !lines(number).isEmpty();
    }

    boolean isReplica(long number) {
        return lines(number).contains(REPLICA);
    }

    boolean isPromoted(long number) {
        return lines(number).contains(VOTER);
    }

    /// Returns null unless the member will be a cascading replica.
    @Nullable String upstream(long number) {
        return lines(number).stream()
                .filter(line -> line.startsWith(UPSTREAM))
                .map(line -> line.substring(UPSTREAM.length()))
                .findFirst()
                .orElse(null);
    }

    MemberView put(long number, List<String> peerUrls, boolean isReplica, @Nullable String upstream)
            throws LogOperationException, InterruptedException {
        var lines = new ArrayList<>(peerUrls);
        if (isReplica) {
            lines.add(REPLICA);
        }
        if (upstream != null) {
            lines.add(UPSTREAM + upstream);
        }
        write(number, String.join("\n", lines));
        return view(number, lines);
    }

    void promote(long number) throws LogOperationException, InterruptedException {
        write(number, VOTER);
    }

    void forget(long number) throws LogOperationException, InterruptedException {
        write(number, null);
    }

    private void write(long number, @Nullable String value)
            throws LogOperationException, InterruptedException {
        settings.put(name(number), value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }
}
