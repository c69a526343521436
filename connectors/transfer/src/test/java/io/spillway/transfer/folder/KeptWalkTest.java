package io.spillway.transfer.folder;

import java.time.Instant;

import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeptWalkTest {
    private Instant now = Instant.EPOCH;
    private final KeptWalk walk = new KeptWalk(() -> now);
    private final Tally copy = new Tally();

    @BeforeEach
    void walkForEightSeconds() {
        walk.begin(/* isWanted= */ true);
        now = now.plusSeconds(8);
        walk.end();
    }

    @Test
    void aCopyThatOutlastsTheWalkNeedsAnotherWalk() {
        copy.add(Tally.Count.TOTAL, 1);
        now = now.plusSeconds(8);
        assertThat(walk.isUsableAfter(copy)).isTrue();
        now = now.plusSeconds(1);
        assertThat(walk.isUsableAfter(copy)).isFalse();
    }

    @Test
    void aWalkWithoutChangesIsUsableForItsMaximumAge() {
        now = now.plus(KeptWalk.MAX_AGE).minusSeconds(1);
        assertThat(walk.isUsableAfter(copy)).isTrue();
        now = now.plusSeconds(1);
        assertThat(walk.isUsableAfter(copy)).isFalse();
    }

    @Test
    void aVanishedFileMayHaveBeenRenamedBehindTheWalk() {
        copy.report(Finding.Kind.VANISHED, "inbox/report.pdf", "");
        assertThat(walk.isUsableAfter(copy)).isFalse();
    }

    @Test
    void aDamagedObjectMayShareItsPackWithFilesThatSeemedToMatch() {
        copy.add(Tally.Count.DAMAGED, 1);
        assertThat(walk.isUsableAfter(copy)).isFalse();
    }
}
