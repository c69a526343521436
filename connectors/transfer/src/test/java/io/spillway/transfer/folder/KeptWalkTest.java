package io.spillway.transfer.folder;

import java.time.Instant;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeptWalkTest {
    private Instant now = Instant.EPOCH;

    @Test
    void aWalkIsRecentForAsLongAsItTookAndUsableForItsMaximumAge() {
        var walk = new KeptWalk(() -> now);
        walk.begin(/* isWanted= */ true);
        now = now.plusSeconds(8);
        walk.end();

        now = now.plusSeconds(8);
        assertThat(walk.isRecent()).isTrue();
        now = now.plusSeconds(1);
        assertThat(walk.isRecent()).isFalse();
        assertThat(walk.isUsable()).isTrue();
        now = now.plus(KeptWalk.MAX_AGE);
        assertThat(walk.isUsable()).isFalse();
    }
}
