package io.spillway.membership;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InvitationsTest {
    private static final NodeAddress FROM = new NodeAddress("127.0.0.1", 9322);

    private Instant now = Instant.EPOCH;
    private final Invitations invitations = new Invitations(() -> now);

    private static Invitation fresh() {
        return Invitation.generate(new NodeAddress("10.0.0.1", 9322), new byte[16], new SecureRandom());
    }

    private void assertRefused(byte[] secret) {
        assertThatThrownBy(() -> invitations.replacedMember(secret, FROM)).isInstanceOf(RefusedCall.class)
                .hasMessageContaining("spillway node invite");
    }

    @Test
    void anInvitationLetsOneNodeInAndNoOtherSecretDoes() throws Exception {
        Invitation invitation = fresh();
        invitations.add(invitation, "the lost one");

        assertRefused(fresh().secret());
        assertRefused(new byte[0]);
        NodeId node = new NodeId(UUID.randomUUID());
        invitations.claim(Invitation.parse(invitation.toString()).secret(), node, FROM);
        assertThat(invitations.replacedMember(invitation.secret(), FROM)).as("the answer was lost")
                .isEqualTo("the lost one");
        assertThatThrownBy(() -> invitations.claim(invitation.secret(), node, FROM.raftAddress()))
                .isInstanceOf(RefusedCall.class);
        invitations.confirm(node);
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
