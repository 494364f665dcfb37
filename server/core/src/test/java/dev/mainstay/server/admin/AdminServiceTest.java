package dev.mainstay.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogOperationException.Kind;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

class AdminServiceTest {

    /// The SDK takes ABORTED to mean that a transaction was voided.
    @Test
    void aChangeThatIsUnderWay_isNoReasonToAbort_butToRefuse() {
        assertThat(AdminService.status(Kind.CHANGE_UNDER_WAY))
                .isEqualTo(Status.FAILED_PRECONDITION);
    }
}
