package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.Role;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.security.AccountDirectory.Account;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and changes the [Accounts], which are stored in the replicated setting `auth` and in SQL's
/// roles. Thread-safe.
///
/// The setting holds a version (1), the scalar fields of [Accounts], and then the users and the
/// roles as etcd's own messages, each preceded by its length.
final class AccountStore {

    private static final Logger LOG = LoggerFactory.getLogger(AccountStore.class);
    static final String SETTING = "auth";
    private static final int VERSION = 1;
    private static final byte[] ABSENT = {};

    private final Gateway gateway;
    private final SqlUsers sql;
    private final Duration timeout;
    private final AuthTokens tokens = new AuthTokens();

    /// The accounts as last read. Any thread writes this; a lost update is harmless.
    private volatile @Nullable CachedAccounts last;

    /// The cached accounts, with the counters that invalidate them.
    ///
    /// @param changes the store's count of setting changes before the read
    /// @param epoch the epoch of SQL's roles
    /// @param setting the stored bytes; empty if the setting is absent
    private record CachedAccounts(
            Store store,
            long changes,
            long epoch,
            byte[] setting,
            MergedAccounts joint,
            Accounts accounts) {}

    /// Computes new accounts from the current ones, or refuses the change.
    interface Change {
        Accounts of(Accounts accounts) throws Rejection;
    }

    AccountStore(Gateway gateway, SqlUsers sql, Duration timeout) {
        this.gateway = gateway;
        this.sql = sql;
        this.timeout = timeout;
    }

    AuthTokens tokens() {
        return tokens;
    }

    /// Returns this node's accounts. While auth is disabled this skips the check of SQL's roles, so
    /// only `isOn` is then sure to be current.
    Accounts now() {
        var known = last;
        var store = gateway.store();
        if (known != null
                && !known.accounts.isOn()
                && known.changes == store.settingChanges()
                && known.store.equals(store)) {
            return known.accounts;
        }
        return cached().accounts;
    }

    /// Returns the accounts as of this node's applied state. Needs no majority.
    Accounts local() {
        return cached().accounts;
    }

    MergedAccounts merged() {
        return cached().joint;
    }

    /// Returns null unless the name is a user of this API, or a SQL role that may log in.
    @Nullable Account account(String name) {
        var known = cached();
        var user = known.accounts.users().get(name);
        var role = known.joint.sql().get(name);
        var roles = user == null ? List.<String>of() : user.getRolesList();
        boolean hasPermissions = known.accounts.hasPermissions(name);
        boolean isCertificateUser = user != null && user.getOptions().getNoPassword();
        if (role == null || !role.canLogin()) {
            return user == null
                    ? null
                    : new Account(false, false, roles, hasPermissions, isCertificateUser);
        }
        boolean hasSqlPassword =
                user != null
                        && known.joint.roleOf(name) != null
                        && user.getPassword().toStringUtf8().equals(role.secret());
        return new Account(
                role.isSuperuser(), hasSqlPassword, roles, hasPermissions, isCertificateUser);
    }

    /// Returns whether a SQL role is a member of another. May wait for the disk.
    boolean isMember(String name, String group) {
        try (var view = gateway.store().openReadView()) {
            return sql.isMember(view, name, group);
        }
    }

    private CachedAccounts cached() {
        var store = gateway.store();
        long changes = store.settingChanges();
        var known = last;
        try (var view = store.openReadView()) {
            long epoch = sql.epoch(view);
            if (known == null
                    || known.changes != changes
                    || known.epoch != epoch
                    || !known.store.equals(store)) {
                var setting = view.setting(SETTING);
                var joint = new MergedAccounts(decode(setting), sql.in(view));
                known =
                        new CachedAccounts(
                                store,
                                changes,
                                epoch,
                                setting == null ? ABSENT : setting,
                                joint,
                                joint.accounts());
                last = known;
            }
        }
        return known;
    }

    /// Returns the accounts after a strict read, which includes every earlier change. Blocks.
    Accounts newest() throws Rejection, InterruptedException {
        return cachedAfterStrictRead().accounts;
    }

    /// Like [#newest], with a shorter wait for a majority.
    Accounts newestWithin(Duration patience) throws Rejection, InterruptedException {
        return cachedAfterStrictRead(patience).accounts;
    }

    private CachedAccounts cachedAfterStrictRead() throws Rejection, InterruptedException {
        return cachedAfterStrictRead(timeout);
    }

    private CachedAccounts cachedAfterStrictRead(Duration patience)
            throws Rejection, InterruptedException {
        var answer = new ArrayBlockingQueue<Readiness>(1);
        gateway.whenStrict(Deadline.in(patience), answer::add);
        var readiness = answer.take();
        if (!(readiness instanceof Readiness.Ready)) {
            throw new Rejection(EtcdError.of(readiness));
        }
        return cached();
    }

    /// Returns whether the user's password has expired.
    boolean isExpired(String user, long nowMillis) {
        var role = cached().joint.roleOf(user);
        return role != null && role.lastMillis() < nowMillis;
    }

    /// Applies a change by compare-and-set, and retries if another change came first. Blocks.
    void change(Change change) throws Rejection, InterruptedException {
        while (true) {
            var page = cachedAfterStrictRead();
            var after = change.of(page.accounts);
            if (after.equals(page.accounts)
                    || compareAndSet(page.setting, page.joint.toStore(after))) {
                return;
            }
        }
    }

    /// Stores the cluster's key for signing tokens, if a password exists and the key does not. Does
    /// nothing while the cluster takes no writes. Blocks.
    void prepareTokenKey() throws InterruptedException {
        var known = cached();
        try {
            if (known.joint.hasPasswords() && known.accounts.tokenKey().isEmpty()) {
                change(accounts -> accounts.withTokenKey(AuthTokens.newKey()));
            }
        } catch (Rejection e) {
            LOG.debug("the key for tokens is made later: {}", e.getMessage());
        }
    }

    /// Stores the accounts if the setting still equals `before`. Returns false if another change
    /// came first.
    private boolean compareAndSet(byte[] before, Accounts after)
            throws Rejection, InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        var command =
                new PutSetting(gateway.newId(), gateway.since(), SETTING, encode(after), before);
        gateway.write(command, Deadline.in(timeout), answer::add);
        return switch (answer.take()) {
            case Outcome.Applied(_, _, var result) -> result.verdict() instanceof Verdict.Done;
            case Outcome.NotApplied(var why) -> throw new Rejection(EtcdError.of(why));
        };
    }

    static byte[] encode(Accounts accounts) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeBoolean(accounts.isOn());
            out.writeLong(accounts.revision());
            out.writeByte(accounts.tokenKey().size());
            accounts.tokenKey().writeTo(out);
            out.writeInt(accounts.users().size());
            for (var user : accounts.users().values()) {
                user.writeDelimitedTo(out);
            }
            for (var role : accounts.roles().values()) {
                role.writeDelimitedTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static Accounts decode(byte @Nullable [] stored) {
        if (stored == null) {
            return Accounts.NONE;
        }
        try (var in = new DataInputStream(new ByteArrayInputStream(stored))) {
            if (in.readByte() != VERSION) {
                throw new IOException("accounts of a later version");
            }
            boolean isOn = in.readBoolean();
            long revision = in.readLong();
            var key = ByteString.copyFrom(in.readNBytes(in.readUnsignedByte()));
            var users = new TreeMap<String, User>();
            for (int left = in.readInt(); left > 0; left--) {
                var user = User.parseDelimitedFrom(in);
                users.put(user.getName().toStringUtf8(), user);
            }
            var roles = new TreeMap<String, Role>();
            while (in.available() > 0) {
                var role = Role.parseDelimitedFrom(in);
                roles.put(role.getName().toStringUtf8(), role);
            }
            return new Accounts(isOn, revision, key, users, roles);
        } catch (IOException e) {
            throw new UncheckedIOException("the setting " + SETTING + " is damaged", e);
        }
    }
}
