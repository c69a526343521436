package io.spillway.cluster.api.alarm;

import java.time.Clock;
import java.time.Instant;
import java.util.List;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AlarmBookTest {
    private final AlarmBook alarms = new AlarmBook(Clock.systemUTC());

    private static AlarmBook.Version version(int number) {
        return new AlarmBook.Version(new ContainerRef("0".repeat(64)), new Generation(new ObjectKey("k" + number),
                new VersionId("%032x".formatted(number)), 1, "0".repeat(64)));
    }

    @Test
    void objectsWithTheSameTroubleAreToldOfTogether() {
        alarms.raise(AlarmKind.TARGET.of("cold"), "is away");
        for (int i = 1; i < 6; i++) {
            alarms.raise(version(i), "its pack is missing");
        }
        alarms.raise(version(9), "its volume is lost");
        alarms.raise(AlarmKind.TARGET.of("warm"), "is away");

        assertThat(alarms.activeAlarms()).extracting(Alarm::subject).containsExactly("target cold",
                "object k1 version " + "%032x".formatted(1) + " and 4 more",
                "object k9 version " + "%032x".formatted(9),
                "target warm");

        alarms.clear(version(1));
        assertThat(alarms.activeAlarms()).extracting(Alarm::subject)
                .contains("object k2 version " + "%032x".formatted(2) + " and 3 more");
    }

    @Test
    void manyObjectsWithOneTroubleHideNoOther() {
        alarms.raise(AlarmKind.TARGET.of("cold"), "is away");
        alarms.raise(version(0), "its bytes are damaged, and there are no others");
        for (int i = 1; i < 2 * AlarmBook.MAX_ALARMS; i++) {
            alarms.raise(version(i), "its pack is missing");
        }
        assertThat(alarms.activeAlarms()).extracting(Alarm::subject)
                .contains("target cold", "object k0 version null").hasSize(3);
    }

    @Test
    void aDerivedAlarmKeepsItsStartUntilItEnds() {
        var derived = new AlarmBook(Clock.systemUTC());
        var first = List.of(new Alarm(AlarmKind.RECOVERY_KEY.of(), "There is none", Instant.ofEpochSecond(1), 1));
        var later = List.of(new Alarm(AlarmKind.RECOVERY_KEY.of(), "There is none", Instant.ofEpochSecond(2), 1));
        assertThat(derived.sinceFirstSeen(first)).isEqualTo(first);
        assertThat(derived.sinceFirstSeen(later)).isEqualTo(first);
        assertThat(derived.sinceFirstSeen(List.of())).isEmpty();
        assertThat(derived.sinceFirstSeen(later)).isEqualTo(later);
    }
}
