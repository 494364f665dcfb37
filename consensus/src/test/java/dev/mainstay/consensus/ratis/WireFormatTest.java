package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Member;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class WireFormatTest {

    private static final TermIndexProto MESSAGE =
            TermIndexProto.newBuilder().setTerm(3).setIndex(4).build();

    private static final RaftPeerId SELF = RaftPeerId.valueOf("n1.0000000000000001");

    private static DataInputStream in(byte... bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    @ParameterizedTest
    @EnumSource
    void aGreeting_saysWhatIsAsked(WireFormat.Kind kind) throws IOException {
        assertThat(WireFormat.readGreeting(in(WireFormat.greeting(kind, SELF)), SELF))
                .isEqualTo(kind);
    }

    @ParameterizedTest(name = "byte {0} is {1}")
    @CsvSource({"0, 0", "4, 2", "5, 122"})
    void anotherGreeting_isRefused(int at, byte value) {
        var greeting = WireFormat.greeting(WireFormat.Kind.VOTE, SELF);
        greeting[at] = value;

        assertThatThrownBy(() -> WireFormat.readGreeting(in(greeting), SELF))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("no member of this version calls");
    }

    @Test
    void aGreetingForAnother_isRefused() {
        var other = RaftPeerId.valueOf("n1.0000000000000002");
        var greeting = WireFormat.greeting(WireFormat.Kind.ENTRIES, other);

        assertThatThrownBy(() -> WireFormat.readGreeting(in(greeting), SELF))
                .isInstanceOf(IOException.class)
                .hasMessage("it calls another member: n1.0000000000000002");
    }

    private static byte[] message(byte[] said) throws IOException {
        var in = in(said);
        return WireFormat.message(in, WireFormat.length(in));
    }

    @Test
    void messages_andRefusals_arrive() throws IOException {
        var request = message(WireFormat.request(MESSAGE));
        assertThat(TermIndexProto.parseFrom(request)).isEqualTo(MESSAGE);

        var answer = WireFormat.answer(in(WireFormat.answer(MESSAGE)));
        assertThat(TermIndexProto.parseFrom(answer)).isEqualTo(MESSAGE);

        assertThat(WireFormat.answer(in(WireFormat.working()))).isNull();
        assertThatThrownBy(() -> WireFormat.answer(in(WireFormat.refusal("not now"))))
                .isInstanceOf(IOException.class)
                .hasMessage("not now");
    }

    @Test
    void aMessageThatWasCutOff_isNone() throws IOException {
        var whole = WireFormat.request(MESSAGE);

        for (int length = 0; length < whole.length; length++) {
            var part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> message(part)).isInstanceOf(IOException.class);
        }
    }

    /// Any caller can announce any length.
    @ParameterizedTest
    @ValueSource(ints = {-1, WireFormat.BYTES_MAX + 1, WireFormat.BYTES_MAX})
    void aLengthWithoutItsBytes_isRefused(int length) {
        var said = ByteBuffer.allocate(8).putInt(length).array();

        assertThatThrownBy(() -> message(said)).isInstanceOf(IOException.class);
    }

    /// Empty entries would take thirty times their encoded length in memory.
    @Test
    void entriesThatHoldNothing_areRefused() {
        var nothing = Collections.nCopies(1000, LogEntryProto.getDefaultInstance());
        var request = AppendEntriesRequestProto.newBuilder().addAllEntries(nothing).build();

        assertThatThrownBy(() -> WireFormat.Kind.ENTRIES.request(request.toByteArray()))
                .isInstanceOf(IOException.class)
                .hasMessage("no log has such entries");
    }

    /// Only a single large entry makes a request this large.
    @Test
    void manyEntriesInALargeRequest_areRefused() throws IOException {
        var half = LogEntryProto.newBuilder();
        half.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFrom(new byte[3 << 20]));
        var two = AppendEntriesRequestProto.newBuilder().addEntries(half).addEntries(half).build();
        half.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFrom(new byte[6 << 20]));
        var one = AppendEntriesRequestProto.newBuilder().addEntries(half).build();

        assertThatThrownBy(() -> WireFormat.Kind.ENTRIES.request(two.toByteArray()))
                .isInstanceOf(IOException.class)
                .hasMessage("no leader sends so much at once");
        assertThat(WireFormat.Kind.ENTRIES.request(one.toByteArray())).isEqualTo(one);
    }

    @Test
    void anAddress_mayBeOfEitherKind() {
        assertThat(Member.socketAddress("127.0.0.1:7402").getPort()).isEqualTo(7402);
        assertThat(Member.socketAddress("[::1]:7402").getAddress().isLoopbackAddress()).isTrue();
    }
}
