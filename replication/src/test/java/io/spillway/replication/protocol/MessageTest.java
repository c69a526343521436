package io.spillway.replication.protocol;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.directory.command.Cbor;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MessageTest {
    private static final Message.Accounts ANNOUNCEMENT = new Message.Accounts(new Message.AccountsVersion(1, 2),
            List.of(), List.of(), List.of("*"), List.of(), Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty());

    record AccountsOfFormat26(List<String> keys, Map<String, String> limits, Optional<Boolean> bucketsOnly) {}

    @Test
    void anAnnouncementHasTheFieldsThatTheReleaseOfFormat26Requires() {
        assertThat(Cbor.decode(Cbor.encode(ANNOUNCEMENT, Message.class), AccountsOfFormat26.class))
                .isEqualTo(new AccountsOfFormat26(List.of(), Map.of(), Optional.of(true)));
    }

    @Test
    void thisReleaseIgnoresThoseFields() {
        assertThat(Cbor.decode(Cbor.encode(ANNOUNCEMENT, Message.class), Message.class)).isEqualTo(ANNOUNCEMENT);
    }
}
