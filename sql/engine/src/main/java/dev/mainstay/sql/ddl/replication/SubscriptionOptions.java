package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.type.BooleanOption;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The options of one statement about a subscription, checked as by PostgreSQL's
/// `parse_subscription_options`.
final class SubscriptionOptions {
    static final Set<String> OF_SET =
            Set.of(
                    "slot_name",
                    "synchronous_commit",
                    "binary",
                    "streaming",
                    "disable_on_error",
                    "origin",
                    "failover",
                    "run_as_owner",
                    "password_required",
                    "mirror",
                    "upto_lsn");
    static final Set<String> OF_CREATE =
            Set.of(
                    "connect",
                    "enabled",
                    "create_slot",
                    "copy_data",
                    "two_phase",
                    "slot_name",
                    "synchronous_commit",
                    "binary",
                    "streaming",
                    "disable_on_error",
                    "origin",
                    "failover",
                    "run_as_owner",
                    "password_required",
                    "mirror");

    private static final Set<String> TEXTS =
            Set.of("slot_name", "synchronous_commit", "lsn", "upto_lsn", "origin");
    private static final List<String> NEWER =
            List.of("origin", "failover", "run_as_owner", "password_required");

    private static final String NONE = "none";

    private final Map<String, String> texts = new HashMap<>();
    private final Map<String, Boolean> flags = new HashMap<>();
    private boolean isParallel;

    SubscriptionOptions(List<DefElem> options, Set<String> known) {
        for (var option : options) {
            var name = option.defname();
            if (!known.contains(name)) {
                throw SqlErrors.syntax("unrecognized subscription parameter: \"" + name + "\"");
            }
            if (texts.containsKey(name) || flags.containsKey(name)) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
            if (TEXTS.contains(name)) {
                texts.put(name, text(option));
            } else {
                boolean saysParallel =
                        name.equals("streaming") && "parallel".equalsIgnoreCase(option.text());
                isParallel |= saysParallel;
                flags.put(name, saysParallel || BooleanOption.isOn(name, option.text()));
            }
        }
    }

    boolean has(String name) {
        return texts.containsKey(name) || flags.containsKey(name);
    }

    /// Returns whether PostgreSQL 15 would refuse the options.
    boolean areNewer() {
        return isParallel || NEWER.stream().anyMatch(this::has);
    }

    private static String text(DefElem option) {
        var text = DefinitionOptions.value(option).text();
        if (option.defname().equals("synchronous_commit")) {
            return level(text);
        }
        if (option.defname().equals("slot_name") && !text.equals(NONE)) {
            ReplicationSlots.checkName(text);
        }
        return text;
    }

    private static String level(String text) {
        var level = text.toLowerCase(Locale.ROOT);
        return switch (level) {
            case "local", "remote_write", "remote_apply", "on", "off" -> level;
            case "true", "yes", "1" -> "on";
            case "false", "no", "0" -> "off";
            default ->
                    throw SqlErrors.invalidParameter(
                                    "invalid value for parameter \"synchronous_commit\": \""
                                            + text
                                            + "\"")
                            .withHint(
                                    "Available values: local, remote_write, remote_apply, on,"
                                            + " off.");
        };
    }

    boolean isOn(String name, boolean otherwise) {
        return flags.getOrDefault(name, otherwise);
    }

    /// Refuses the combinations that CREATE SUBSCRIPTION cannot obey.
    void checkForCreate() {
        boolean connects = isOn("connect", true);
        for (var name : List.of("enabled", "create_slot", "copy_data")) {
            if (!connects && isOn(name, false)) {
                throw exclusive("connect = false", name);
            }
        }
        for (var name : List.of("enabled", "create_slot")) {
            if (NONE.equals(texts.get("slot_name")) && isOn(name, connects)) {
                throw flags.containsKey(name)
                        ? exclusive("slot_name = NONE", name)
                        : SqlErrors.syntax(
                                "subscription with slot_name = NONE must also set "
                                        + name
                                        + " = false");
            }
        }
        if (isOn("two_phase", false)) {
            throw SqlException.unsupported("two_phase = true")
                    .withHint(
                            "Without it, a prepared transaction is applied when the publisher"
                                    + " commits it.");
        }
    }

    /// Changes the stored options that the statement names.
    void applyTo(SubscriptionDraft draft) {
        var slot = texts.get("slot_name");
        if (slot != null) {
            draft.slot = slot.equals(NONE) ? null : slot;
        }
        draft.isBinary = isOn("binary", draft.isBinary);
        draft.isStreaming = isOn("streaming", draft.isStreaming);
        draft.disablesOnError = isOn("disable_on_error", draft.disablesOnError);
        var old = draft.newer;
        draft.newer =
                new Subscription.NewerOptions(
                        has("streaming") ? isParallel : old.isParallel(),
                        Subscription.isLocalOnly(
                                texts.getOrDefault("origin", old.isLocalOnly() ? NONE : "any")),
                        isOn("failover", old.isFailover()),
                        !isOn("run_as_owner", !old.runsAsTableOwner()),
                        has("password_required")
                                ? flags.get("password_required")
                                : old.requiresPassword());
        draft.isMirror = isOn("mirror", draft.isMirror);
        draft.synchronousCommit = texts.getOrDefault("synchronous_commit", draft.synchronousCommit);
        draft.uptoLsn = texts.containsKey("upto_lsn") ? lsn("upto_lsn") : draft.uptoLsn;
    }

    /// Returns the LSN that an option names; 0 for NONE.
    long lsn(String name) {
        var text = texts.getOrDefault(name, NONE);
        if (text.equals(NONE)) {
            return 0;
        }
        long lsn = (Long) Types.get(Oids.PG_LSN).codec().parse(text, -1, Formats.DEFAULT);
        if (lsn == 0) {
            throw SqlErrors.invalidParameter("invalid WAL location (LSN): " + text);
        }
        return lsn;
    }

    private static SqlException exclusive(String first, String flag) {
        return SqlErrors.syntax(first + " and " + flag + " = true are mutually exclusive options");
    }
}
