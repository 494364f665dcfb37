package dev.mainstay.server.kv;

import static dev.mainstay.server.kv.EtcdFixture.bytes;
import static dev.mainstay.server.kv.EtcdFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.Mainstay;
import dev.mainstay.client.proto.AuthDisableRequest;
import dev.mainstay.client.proto.AuthEnableRequest;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthRoleAddRequest;
import dev.mainstay.client.proto.AuthRoleGetRequest;
import dev.mainstay.client.proto.AuthRoleGrantPermissionRequest;
import dev.mainstay.client.proto.AuthUserAddRequest;
import dev.mainstay.client.proto.AuthUserChangePasswordRequest;
import dev.mainstay.client.proto.AuthUserDeleteRequest;
import dev.mainstay.client.proto.AuthUserGetRequest;
import dev.mainstay.client.proto.AuthUserGrantRoleRequest;
import dev.mainstay.client.proto.AuthUserListRequest;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.Permission;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.SnapshotRequest;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.User;
import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.server.gateway.FakeGateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.sql.access.ScramSecret;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What etcd 3.4 answers to the same calls.
class AuthServiceTest {

    private static final String DENIED = "7 etcdserver: permission denied";
    private static final String INVALID_TOKEN = "16 etcdserver: invalid auth token";

    private final EtcdFixture etcd = new EtcdFixture();

    @AfterEach
    void close() {
        etcd.close();
    }

    private void addUser(String name, String password) {
        var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build();
        var _ = etcd.auth().userAdd(user);
    }

    private void grant(AuthGrpc.AuthBlockingStub auth, String user, String role) {
        var grant = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
        var _ = auth.userGrantRole(grant);
    }

    private String token(String name, String password) {
        var user = AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
        return etcd.auth().authenticate(user).getToken();
    }

    private static <S extends AbstractStub<S>> S as(String token, S stub) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private void enable() {
        addUser("root", "pw");
        grant(etcd.auth(), "root", "root");
        var _ = etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static RangeRequest range(String from, String to) {
        return RangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to)).build();
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).build();
    }

    @Test
    void accounts_areTakenIntoUse_onceRootCanSignOn() {
        var enable = AuthEnableRequest.getDefaultInstance();
        assertThat(error(() -> etcd.auth().authEnable(enable)))
                .isEqualTo("9 etcdserver: root user does not exist");
        addUser("root", "pw");
        assertThat(error(() -> etcd.auth().authEnable(enable)))
                .isEqualTo("9 etcdserver: root user does not have root role");
        assertThat(error(() -> token("nobody", "pw")))
                .isEqualTo("9 etcdserver: authentication is not enabled");
        grant(etcd.auth(), "root", "root");
        var _ = etcd.auth().authEnable(enable);

        assertThat(error(() -> etcd.put("a", "1"))).isEqualTo("3 etcdserver: user name is empty");
        assertThat(error(() -> token("root", "wrong")))
                .isEqualTo("3 etcdserver: authentication failed, invalid user ID or password");
        var _ = as(token("root", "pw"), etcd.kv()).put(put("a"));
        assertThat(error(() -> as("x.y.z", etcd.kv()).put(put("a")))).isEqualTo(INVALID_TOKEN);

        var _ =
                as(token("root", "pw"), etcd.auth())
                        .authDisable(AuthDisableRequest.getDefaultInstance());
        assertThat(error(() -> etcd.put("a", "1"))).isEqualTo("no error");
    }

    @Test
    void theSdk_needsNoKeyOutsideItsUsersPrefix() throws InterruptedException {
        addUser("app", "pw");
        var _ = etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("shop").build());
        var right = AuthRoleGrantPermissionRequest.newBuilder().setName("shop");
        right.getPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes("shop/"))
                .setRangeEnd(bytes("shop0"));
        var _ = etcd.auth().roleGrantPermission(right.build());
        grant(etcd.auth(), "app", "shop");
        enable();
        var minute = Duration.ofMinutes(1);
        var app = Mainstay.builder(etcd.channel.authority()).user("app", "pw").timeout(minute);

        try (var writer = app.connect();
                var other = app.connect()) {
            long revision = writer.put("shop/a", "1").revision();
            assertThat(other.newTransactionId().since()).isEqualTo(revision);
            assertThat(other.lock("shop/job", other.leases().grant(minute), minute)).isPresent();
        }
        // The SDK reads the revision in this way after a node has rejected an old one.
        var _ = as(token("app", "pw"), etcd.kv()).txn(TxnRequest.getDefaultInstance());
    }

    /// Guards against a service that is added without a rule for who may call it.
    @Test
    void aMethodThatIsNotClassified_isRefused() throws Exception {
        var method =
                KVGrpc.getRangeMethod().toBuilder().setFullMethodName("new.Service/Read").build();
        var service =
                ServerServiceDefinition.builder("new.Service")
                        .addMethod(
                                method,
                                ServerCalls.asyncUnaryCall((_, answer) -> answer.onCompleted()))
                        .build();
        var name = InProcessServerBuilder.generateName();
        var server =
                InProcessServerBuilder.forName(name)
                        .addService(etcd.services.authorized(service))
                        .build()
                        .start();
        var channel = InProcessChannelBuilder.forName(name).build();
        try {
            assertThat(
                            error(() ->
                                    ClientCalls.blockingUnaryCall(
                                            channel, method, CallOptions.DEFAULT, range("a", ""))))
                    .isEqualTo(DENIED + ": nobody is permitted to call this method");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    /// A caller in process has no address, so SQL does not trust it.
    @Test
    void oneSqlPassword_closesAdministration_toOtherMachines() throws Exception {
        var name = InProcessServerBuilder.generateName();
        var server =
                InProcessServerBuilder.forName(name)
                        .addServices(etcd.services.definitions())
                        .build()
                        .start();
        var channel = InProcessChannelBuilder.forName(name).build();
        var auth = AuthGrpc.newBlockingStub(channel);
        var list = AuthUserListRequest.getDefaultInstance();
        try {
            assertThat(auth.userList(list).getUsersList()).isEmpty();

            etcd.sql.put("postgres", ScramSecret.of("p").text(), true);

            assertThat(error(() -> auth.userList(list)))
                    .startsWith(DENIED + ": this needs an admin");
            assertThat(error(() -> KVGrpc.newBlockingStub(channel).put(put("a"))))
                    .isEqualTo("no error");
            assertThat(as(token("postgres", "p"), auth).userList(list).getUsersList())
                    .containsExactly("postgres");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    /// Queues the responses of a stream, and how it ended.
    private record Answers<T>(BlockingQueue<Object> all) implements StreamObserver<T> {

        Answers() {
            this(new LinkedBlockingQueue<>());
        }

        @Override
        public void onNext(T answer) {
            all.add(answer);
        }

        @Override
        public void onError(Throwable why) {
            all.add(String.valueOf(why.getMessage()));
        }

        @Override
        public void onCompleted() {
            all.add("completed");
        }
    }

    @Test
    void whoWasHereBefore_keepsTheLeases_andWhoComesLaterDoesNot() throws InterruptedException {
        var _ = etcd.lease().leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(9).build());
        var lease = LeaseKeepAliveRequest.newBuilder().setID(7).build();
        var before = new Answers<LeaseKeepAliveResponse>();
        var stream = LeaseGrpc.newStub(etcd.channel).leaseKeepAlive(before);
        stream.onNext(lease);
        var _ = before.all.take();
        enable();

        stream.onNext(lease);
        var later = new Answers<LeaseKeepAliveResponse>();
        LeaseGrpc.newStub(etcd.channel).leaseKeepAlive(later).onNext(lease);

        assertThat(before.all.take())
                .isInstanceOfSatisfying(
                        LeaseKeepAliveResponse.class, a -> assertThat(a.getTTL()).isEqualTo(9));
        assertThat(later.all.take()).isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
    }

    private static final class Silent extends WatchGrpc.WatchImplBase {

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answer) {
            return new Answers<>();
        }
    }

    /// etcd's own client breaks down without the header.
    @Test
    void aWatchThatIsRefused_isAnsweredWithAHeader() throws Exception {
        enable();
        var name = InProcessServerBuilder.generateName();
        var watches = etcd.services.guarded(new Silent());
        var server = InProcessServerBuilder.forName(name).addService(watches).build().start();
        var channel = InProcessChannelBuilder.forName(name).build();
        try {
            var answers = new Answers<WatchResponse>();
            var create = WatchCreateRequest.newBuilder().setKey(bytes("a"));
            WatchGrpc.newStub(channel)
                    .watch(answers)
                    .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());

            assertThat(answers.all.take())
                    .isInstanceOfSatisfying(
                            WatchResponse.class,
                            a -> assertThat(a.hasHeader() && a.getCanceled()).isTrue());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void aUser_mayWhatTheRolesTogetherPermit() {
        var _ = etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        for (var range : new String[] {"a b", "b d"}) {
            var permission =
                    Permission.newBuilder()
                            .setKey(bytes(range.substring(0, 1)))
                            .setRangeEnd(bytes(range.substring(2)));
            var _ =
                    etcd.auth()
                            .roleGrantPermission(
                                    AuthRoleGrantPermissionRequest.newBuilder()
                                            .setName("r")
                                            .setPerm(permission)
                                            .build());
        }
        addUser("al", "x");
        grant(etcd.auth(), "al", "r");
        enable();
        var token = token("al", "x");
        var kv = as(token, KVGrpc.newBlockingStub(etcd.channel));

        assertThat(kv.range(range("a", "d")).getCount()).isZero();
        assertThat(error(() -> kv.range(range("a", "e")))).isEqualTo(DENIED);
        assertThat(error(() -> kv.range(range("a", "\0")))).isEqualTo(DENIED);
        assertThat(error(() -> kv.put(put("a")))).isEqualTo(DENIED);

        var auth = as(token, etcd.auth());
        var own = AuthUserGetRequest.newBuilder().setName("al").build();
        assertThat(auth.userGet(own).getRolesList()).containsExactly("r");
        var role = AuthRoleGetRequest.newBuilder().setRole("r").build();
        assertThat(auth.roleGet(role).getPermCount()).isEqualTo(2);
        assertThat(error(() -> auth.userList(AuthUserListRequest.getDefaultInstance())))
                .isEqualTo(DENIED);
        assertThat(error(() -> grant(auth, "al", "root"))).isEqualTo(DENIED);
        assertThat(
                        error(() ->
                                as(token, etcd.maintenance())
                                        .snapshot(SnapshotRequest.getDefaultInstance())
                                        .next()))
                .isEqualTo("2 auth: permission denied");
        assertThat(error(() -> etcd.cluster().memberList(MemberListRequest.getDefaultInstance())))
                .isEqualTo("3 etcdserver: user name is empty");
    }

    /// The event loop must not wait for the disk to find the keys of a lease.
    @Test
    void whoHangsAKeyOnALease_mayWriteItsOtherKeys_alsoWhereTheyLieOnDisk() {
        var _ = etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        var permission = Permission.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("c"));
        permission.setPermType(Permission.Type.READWRITE);
        var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("r").setPerm(permission);
        var _ = etcd.auth().roleGrantPermission(grant.build());
        addUser("al", "x");
        grant(etcd.auth(), "al", "r");
        var _ = etcd.grant(7);
        var _ = etcd.grant(8);
        var _ = etcd.kv().put(PutRequest.newBuilder().setKey(bytes("z")).setLease(7).build());
        enable();
        var kv = as(token("al", "x"), etcd.kv());
        var foreign = PutRequest.newBuilder().setKey(bytes("a")).setLease(7).build();
        var own = PutRequest.newBuilder().setKey(bytes("a")).setLease(8).build();

        for (boolean isOnDisk : new boolean[] {false, true}) {
            etcd.gateway.isOnDisk = isOnDisk;
            assertThat(error(() -> kv.put(foreign))).isEqualTo(DENIED);
            assertThat(error(() -> kv.put(own))).isEqualTo("no error");
        }
    }

    @Test
    void aToken_endsWithItsPassword() {
        addUser("al", "x");
        enable();
        var token = token("al", "x");
        var root = as(token("root", "pw"), etcd.auth());
        var change = AuthUserChangePasswordRequest.newBuilder().setName("al").setPassword("y");
        var _ = root.userChangePassword(change.build());

        assertThat(error(() -> as(token, etcd.kv()).range(range("a", ""))))
                .isEqualTo(INVALID_TOKEN);
        assertThat(error(() -> as(token("al", "y"), etcd.kv()).range(range("a", ""))))
                .isEqualTo(DENIED);
        assertThat(
                        error(() ->
                                root.userDelete(
                                        AuthUserDeleteRequest.newBuilder()
                                                .setName("root")
                                                .build())))
                .isEqualTo("3 etcdserver: invalid auth management");
    }

    @Test
    void aUser_logsInWithoutAMajority_beforeTheClusterHasStoredItsTokenKey() {
        etcd.sql.put("postgres", ScramSecret.of("p").text(), true);
        etcd.gateway.readiness = new Readiness.NoLeader("no majority");

        var token = token("postgres", "p");

        assertThat(error(() -> token("postgres", "wrong"))).isEqualTo("14 etcdserver: no leader");
        etcd.gateway.readiness = Readiness.READY;
        assertThat(listUsers(token)).isEqualTo("no error");
        assertThat(listUsers(token + "x")).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void aTokenOfAClusterThatRefusesWrites_outlastsTheClustersKey_butNotAuthEnable()
            throws InterruptedException {
        etcd.sql.put("postgres", ScramSecret.of("p").text(), true);
        var full = new ProposalFailure.Refused(ProposalFailure.Reason.DISK_FULL, null);
        etcd.gateway.next(new FakeGateway.Fate.IsLost(full));

        var token = token("postgres", "p");

        etcd.services.prepareTokenKey();
        assertThat(etcd.gateway.entries).hasValue(1);
        assertThat(listUsers(token)).isEqualTo("no error");
        var admin = as(token, etcd.auth());
        var _ =
                admin.userAdd(
                        AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
        grant(admin, "root", "root");
        var _ = admin.authEnable(AuthEnableRequest.getDefaultInstance());
        assertThat(listUsers(token)).isEqualTo(INVALID_TOKEN);
    }

    private String listUsers(String token) {
        return error(
                () -> as(token, etcd.auth()).userList(AuthUserListRequest.getDefaultInstance()));
    }

    @Test
    void whoHasAPassword_inSql_signsOnHereToo() {
        enable();
        etcd.sql.put("al", ScramSecret.of("x").text(), false);
        etcd.sql.put("postgres", ScramSecret.of("p").text(), true);

        assertThat(error(() -> as(token("al", "x"), etcd.kv()).range(range("a", ""))))
                .isEqualTo(DENIED);
        var root = as(token("postgres", "p"), etcd.auth());
        assertThat(root.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
                .containsExactly("al", "postgres", "root");

        grant(root, "al", "root");
        var token = token("al", "x");
        etcd.sql.put("al", ScramSecret.of("y").text(), false);
        assertThat(error(() -> as(token, etcd.kv()).put(put("a")))).isEqualTo(INVALID_TOKEN);
        var _ = as(token("al", "y"), etcd.kv()).put(put("a"));

        var _ = root.userChangePassword(password("al", "z"));
        assertThat(etcd.sql.knows("al", "z")).isTrue();
        assertThat(error(() -> root.userChangePassword(password("postgres", "z"))))
                .startsWith("9 etcdserver: this is a superuser of SQL");
    }

    @Test
    void aUserForKeys_neverGetsALoginToSql() {
        etcd.sql.put("postgres", ScramSecret.of("p").text(), true);
        etcd.sql.put("certified", "", false);
        var admin = as(token("postgres", "p"), etcd.auth());
        for (var name : new String[] {"keys", "certified"}) {
            var user = AuthUserAddRequest.newBuilder().setName(name).setPassword("one").build();
            var _ = admin.userAdd(user);
            assertThat(etcd.sql.knows(name, "one")).isFalse();
            var _ = admin.userChangePassword(password(name, "two"));
            assertThat(etcd.sql.knows(name, "two")).isFalse();
            assertThat(token(name, "two")).isNotEmpty();
        }
    }

    @Test
    void aLaterRoleOfTheSameName_isAnotherAccount() {
        enable();
        etcd.sql.put("root", ScramSecret.of("sql").text(), false);
        etcd.sql.put("postgres", ScramSecret.of("p").text(), true);
        var admin = as(token("postgres", "p"), etcd.auth());

        var _ = admin.userChangePassword(password("root", "keys"));
        assertThat(etcd.sql.knows("root", "sql")).isTrue();
        etcd.sql.put("root", ScramSecret.of("other").text(), false);

        assertThat(error(() -> token("root", "other"))).contains("authentication failed");
        assertThat(listUsers(token("root", "keys"))).isEqualTo("no error");
    }

    @Test
    void aFormerSuperuser_isNoLongerRoot_althoughItsRolesWereChanged() {
        enable();
        var secret = ScramSecret.of("p").text();
        etcd.sql.put("boss", secret, true);
        var boss = as(token("boss", "p"), etcd.auth());
        var _ = boss.roleAdd(AuthRoleAddRequest.newBuilder().setName("readers").build());
        grant(boss, "boss", "readers");
        assertThat(listUsers(token("boss", "p"))).isEqualTo("no error");

        etcd.sql.put("boss", secret, false);

        assertThat(listUsers(token("boss", "p"))).isEqualTo(DENIED);
    }

    private static AuthUserChangePasswordRequest password(String name, String password) {
        return AuthUserChangePasswordRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    @Test
    void aUserFromASnapshotOfEtcd_logsInWithItsPassword_andNotWithItsHash() throws Exception {
        var hash = "$2a$10$EGvU8TK.Lga/UZJ.QfYEF.I.Hjn47hDY19IZIEoY31/2GB25Uqrki";
        new AccountStore(etcd.gateway, new FakeSqlUsers(), Duration.ofMinutes(1))
                .change(accounts -> accounts.withUser(user("app", hash)));

        assertThat(token("app", "pässwort")).isNotEmpty();
        for (var wrong : new String[] {"", "passwort", hash}) {
            assertThat(error(() -> token("app", wrong))).contains("authentication failed");
        }
    }

    @Test
    void aUserOfAnEarlierRelease_keepsThePassword_untilItIsChanged() throws Rejection {
        var own = ScramSecret.of("own").text();
        var linked = Accounts.NONE.withUser(new RoleLink(7, bytes("sql")).in(user("al", own)));

        var same = new MergedAccounts(linked, Map.of("al", role(7, "sql")));
        assertThat(same.accounts().user("al")).isEqualTo(user("al", own));
        var changed = new MergedAccounts(linked, Map.of("al", role(7, "new")));
        assertThat(changed.accounts().user("al")).isEqualTo(user("al", "new"));
        var another = new MergedAccounts(linked, Map.of("al", role(8, "")));
        assertThat(another.accounts().users()).isEmpty();
        assertThat(AccountStore.decode(AccountStore.encode(linked))).isEqualTo(linked);
    }

    private static User user(String name, String secret) {
        return User.newBuilder().setName(bytes(name)).setPassword(bytes(secret)).build();
    }

    private static SqlUsers.SqlUser role(int oid, String secret) {
        return new SqlUsers.SqlUser(oid, false, true, secret, Long.MAX_VALUE);
    }

    @Test
    void whatIsStored_isReadAgain() throws Rejection {
        var accounts = Accounts.NONE.withRole("r");

        assertThat(AccountStore.decode(AccountStore.encode(accounts))).isEqualTo(accounts);
    }
}
