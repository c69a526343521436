package io.spillway.membership;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;

import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InvitationsTest {
    private Instant now = Instant.EPOCH;
    private final Invitations invitations = new Invitations(() -> now);

    private static Invitation fresh() {
        return Invitation.fresh(new NodeAddress("10.0.0.1", 9322), new byte[16], new SecureRandom());
    }

    private void assertRefused(byte[] secret) {
        assertThatThrownBy(() -> invitations.use(secret)).isInstanceOf(RefusedCall.class)
                .hasMessageContaining("spillway cluster invite");
    }

    @Test
    void anInvitationLetsOneNodeInAndNoOtherSecretDoes() throws Exception {
        Invitation invitation = fresh();
        invitations.add(invitation, "the lost one");

        assertRefused(fresh().secret());
        assertRefused(new byte[0]);
        assertThat(invitations.use(Invitation.parse(invitation.toString()).secret())).isEqualTo("the lost one");
        assertRefused(invitation.secret());
    }

    @Test
    void anInvitationEndsAfterAnHour() {
        Invitation invitation = fresh();
        invitations.add(invitation, "");

        now = now.plus(Duration.ofHours(1));

        assertRefused(invitation.secret());
    }
}
