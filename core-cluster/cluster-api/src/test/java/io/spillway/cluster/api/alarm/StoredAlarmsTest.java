package io.spillway.cluster.api.alarm;

import java.time.Clock;
import java.util.HashSet;
import java.util.Set;

import io.spillway.cluster.api.registry.StateStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StoredAlarmsTest {
    private static final AlarmSubject SETTINGS = AlarmKind.TARGET_SETTINGS.of("cold");

    private final StateStore rows = new StateStore.InMemoryStateStore();
    private final Set<String> targets = new HashSet<>(Set.of("cold"));
    private final StoredAlarms first = newNode();
    private final StoredAlarms second = newNode();

    private StoredAlarms newNode() {
        return new StoredAlarms(new AlarmBook(Clock.systemUTC()), rows, targets::contains);
    }

    @BeforeEach
    void raise() throws Exception {
        first.book().raise(SETTINGS, "a rule deletes objects");
        first.book().raise(AlarmKind.TARGET.of("cold"), "is found again within seconds");
        first.synchronise();
    }

    @Test
    void aNewLeaderShowsTheAlarmUntilItsJobClearsIt() throws Exception {
        second.synchronise();
        assertThat(second.book().activeAlarms()).containsExactly(first.book().find(SETTINGS).orElseThrow());

        second.book().clear(SETTINGS);
        second.synchronise();
        first.synchronise();
        assertThat(first.book().find(SETTINGS)).isEmpty();
    }

    @Test
    void anAlarmThatIsClearedBeforeItIsTakenOverStaysCleared() throws Exception {
        second.book().clear(SETTINGS);
        second.synchronise();
        assertThat(second.book().activeAlarms()).isEmpty();
    }

    @Test
    void aFollowerClearsNothing() throws Exception {
        second.book().clear(SETTINGS);
        second.discardPendingClears();
        second.synchronise();
        assertThat(second.book().find(SETTINGS)).isPresent();
    }

    @Test
    void noAlarmIsStoredThatEndsWhenItsNodeLosesAGroup() {
        assertThat(AlarmKind.values()).filteredOn(AlarmKind::isStored).extracting(AlarmOrigin::of)
                .doesNotContain(AlarmOrigin.BUCKET_WORK, AlarmOrigin.GROUP_LEADER);
    }

    @Test
    void theAlarmEndsWithItsTarget() throws Exception {
        targets.clear();
        first.synchronise();
        assertThat(first.book().find(SETTINGS)).isEmpty();
        assertThat(rows.list("")).isEmpty();
    }
}
