package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.Role;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the group keeps its [Accounts]: in the replicated setting `auth`, and in SQL's roles. Any
/// thread.
///
/// The setting holds a version (1), what the record has, and etcd's own messages for users and
/// roles, each behind its length.
final class AccountStore {

    private static final Logger LOG = LoggerFactory.getLogger(AccountStore.class);
    static final String SETTING = "auth";
    private static final int VERSION = 1;
    private static final byte[] ABSENT = {};

    private final Gateway gateway;
    private final SqlUsers sql;
    private final long timeoutNanos;

    /// What was read last; may be lost.
    private volatile @Nullable Page last;

    /// @param changes of the store's settings before it was read
    /// @param epoch of SQL's roles
    /// @param setting as it is stored; empty if it is not
    private record Page(
            Store store,
            long changes,
            long epoch,
            byte[] setting,
            MergedAccounts joint,
            Accounts accounts) {}

    /// Makes others out of accounts, or refuses to.
    interface Change {
        Accounts of(Accounts accounts) throws Rejection;
    }

    AccountStore(Gateway gateway, SqlUsers sql, long timeoutNanos) {
        this.gateway = gateway;
        this.sql = sql;
        this.timeoutNanos = timeoutNanos;
    }

    /// As this node has them. Costs nothing while nobody needs an account; then only whether they
    /// are in use is sure to be right.
    Accounts now() {
        var known = last;
        var store = gateway.store();
        if (known != null
                && !known.accounts.isOn()
                && known.changes == store.settingChanges()
                && known.store.equals(store)) {
            return known.accounts;
        }
        return page().accounts;
    }

    /// As this node has them, with all that it has applied. Needs no majority.
    Accounts local() {
        return page().accounts;
    }

    /// Whether TLS or passwords are in use, so that only administrators may administer.
    boolean isProtected(Authenticators authenticators) {
        return authenticators.tls() != null || page().joint.hasPasswords();
    }

    /// The names of SQL's superusers that may log in.
    List<String> superusers() {
        return page().joint.sql().entrySet().stream()
                .filter(role -> role.getValue().isSuperuser() && role.getValue().canLogin())
                .map(Map.Entry::getKey)
                .toList();
    }

    private Page page() {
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
                        new Page(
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

    /// With all that was changed anywhere before this call. Blocks.
    Accounts newest() throws Rejection, InterruptedException {
        return newestPage().accounts;
    }

    /// As [#newest], but waits for a majority only so long.
    Accounts newestWithin(Duration patience) throws Rejection, InterruptedException {
        return newestPage(patience.toNanos()).accounts;
    }

    private Page newestPage() throws Rejection, InterruptedException {
        return newestPage(timeoutNanos);
    }

    private Page newestPage(long waitNanos) throws Rejection, InterruptedException {
        var answer = new ArrayBlockingQueue<Readiness>(1);
        gateway.whenStrict(System.nanoTime() + waitNanos, answer::add);
        var readiness = answer.take();
        if (!(readiness instanceof Readiness.Ready)) {
            throw new Rejection(EtcdError.of(readiness));
        }
        return page();
    }

    boolean isRole(String user) {
        return page().joint.sql().containsKey(user);
    }

    /// Whether the user's password was valid for a time that is over.
    boolean isExpired(String user, long nowMillis) {
        var role = page().joint.sql().get(user);
        return role != null && role.lastMillis() < nowMillis;
    }

    /// Blocks. Two who change at once come one after the other.
    void change(Change change) throws Rejection, InterruptedException {
        while (true) {
            var page = newestPage();
            var after = change.of(page.accounts);
            if (after.equals(page.accounts) || isWritten(page.setting, page.joint.toStore(after))) {
                return;
            }
        }
    }

    /// The accounts with a key that signs tokens; the first call makes the key. Blocks.
    Accounts withTokenKey() throws Rejection, InterruptedException {
        if (local().tokenKey().isEmpty()) {
            change(accounts -> accounts.withTokenKey(AuthTokens.newKey()));
        }
        return local();
    }

    /// Makes the key for tokens as soon as there is a password: when the first user signs on, there
    /// may be no majority. To be called now and then, on a thread that may block.
    void prepareTokenKey() throws InterruptedException {
        try {
            if (page().joint.hasPasswords()) {
                var _ = withTokenKey();
            }
        } catch (Rejection e) {
            LOG.debug("the key for tokens is made later: {}", e.getMessage());
        }
    }

    /// Makes SQL know all users, those of earlier releases too. To be called now and then by the
    /// leader, on a thread that may block.
    void complete() throws InterruptedException {
        var joint = page().joint;
        if (!joint.isIncomplete()) {
            return;
        }
        try {
            for (var user : joint.stored().users().entrySet()) {
                var name = user.getKey();
                if (MergedAccounts.isRoleName(name) && !joint.sql().containsKey(name)) {
                    sql.create(name, user.getValue().getPassword().toStringUtf8());
                }
            }
            var known = newestPage();
            var _ = isWritten(known.setting, known.joint.complete());
        } catch (SqlUsers.Refused | Rejection e) {
            LOG.debug("SQL hears of new users later: {}", e.getMessage());
        }
    }

    /// False if others were faster.
    private boolean isWritten(byte[] before, Accounts after)
            throws Rejection, InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        var command =
                new PutSetting(gateway.newId(), gateway.since(), SETTING, encode(after), before);
        gateway.write(command, System.nanoTime() + timeoutNanos, answer::add);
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
