package io.spillway.dashboard;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

import io.spillway.dashboard.Sessions.Session;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Who stays logged in, for how long, and what the tries of others cost. */
class SessionsTest {
    private final MovableClock clock = new MovableClock();
    private final Sessions sessions = new Sessions(clock);

    @Test
    void aSessionEndsWhenItsPersonHasGone() {
        Session anna = sessions.open("token", "anna", "viewer");
        clock.pass(Sessions.IDLE_TIMEOUT.minusMinutes(1));
        assertThat(sessions.find(anna.id(), true)).contains(anna);
        clock.pass(Sessions.IDLE_TIMEOUT.minusMinutes(1));
        assertThat(sessions.find(anna.id(), false)).as("a page that refreshes itself").contains(anna);
        clock.pass(Duration.ofMinutes(2));
        assertThat(sessions.find(anna.id(), true)).as("it kept nothing open").isEmpty();
    }

    @Test
    void whoDidNothingForLongestMakesRoom() {
        Session first = sessions.open("token", "first", "viewer");
        Session second = sessions.open("token", "second", "viewer");
        for (int i = 2; i < Sessions.MAX_SESSIONS; i++) {
            sessions.open("token", "person " + i, "viewer");
        }
        assertThat(sessions.find(first.id(), true)).isPresent();
        sessions.open("token", "last", "viewer");
        assertThat(sessions.find(second.id(), true)).isEmpty();
        assertThat(sessions.find(first.id(), true)).isPresent();
    }

    @Test
    void nobodyPushesTheOthersOut() {
        Session other = sessions.open("token", "other", "operator");
        Session first = sessions.open("token", "busy", "viewer");
        for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
            sessions.open("token", "busy", "viewer");
        }
        assertThat(sessions.find(other.id(), true)).isPresent();
        assertThat(sessions.find(first.id(), true)).isEmpty();
    }

    @Test
    void useOnOneNodeKeepsASessionOpenOnAnother() {
        Sessions other = new Sessions(clock);
        sessions.onChange(other::merge);
        Session anna = sessions.open("token", "anna", "viewer");
        clock.pass(Sessions.IDLE_TIMEOUT.minusMinutes(1));
        assertThat(other.find(anna.id(), true)).contains(anna);

        sessions.merge(other.merge(sessions.snapshot()));
        Sessions.Snapshot late = other.snapshot();
        clock.pass(Sessions.IDLE_TIMEOUT);
        assertThat(sessions.find(anna.id(), false)).contains(anna);

        clock.pass(Duration.ofSeconds(1));
        assertThat(sessions.merge(late).open()).isEmpty();
    }

    @Test
    void aNodeThatMissedAnEndLearnsOfItAndRevivesNothing() {
        Sessions cutOff = new Sessions(clock);
        Session closed = sessions.open("token", "anna", "viewer");
        Session evicted = sessions.open("token", "bert", "viewer");
        cutOff.merge(sessions.snapshot());
        sessions.close(closed.id());
        for (int i = 0; i < Sessions.MAX_SESSIONS_PER_USER; i++) {
            sessions.open("token", "bert", "viewer");
        }
        clock.pass(Duration.ofMinutes(1));
        assertThat(cutOff.find(closed.id(), true)).isPresent();
        assertThat(cutOff.find(evicted.id(), true)).isPresent();

        cutOff.merge(sessions.merge(cutOff.snapshot()));

        for (Sessions node : List.of(sessions, cutOff)) {
            assertThat(node.snapshot().open()).hasSize(Sessions.MAX_SESSIONS_PER_USER)
                    .extracting(Sessions.SessionEntry::session).doesNotContain(closed, evicted);
        }
    }

    @Test
    void aNodeThatStaysCutOffEndsItsEarlierSessionsAndTakesNewLogins() {
        Session used = sessions.open("token", "anna", "viewer");
        Session unused = sessions.open("token", "bert", "viewer");
        sessions.markCutOff();
        clock.pass(Sessions.CUT_OFF_GRACE);
        sessions.markCutOff();
        assertThat(sessions.find(used.id(), true)).isPresent();

        clock.pass(Duration.ofSeconds(1));
        assertThat(sessions.find(used.id(), true)).isEmpty();
        assertThat(sessions.find(sessions.open("token", "anna", "viewer").id(), true)).isPresent();

        sessions.markCaughtUp();
        assertThat(sessions.find(used.id(), true)).isEmpty();
        assertThat(sessions.find(unused.id(), true)).as("the outage of one node logs nobody else out").isPresent();
    }

    @Test
    void aLinkWorksOnceAndNotForLong() {
        String code = sessions.linkFor("token");
        assertThat(sessions.redeemLoginCode(code + "x")).isEmpty();
        assertThat(sessions.redeemLoginCode(code)).contains("token");
        assertThat(sessions.redeemLoginCode(code)).isEmpty();
        String late = sessions.linkFor("token");
        clock.pass(Sessions.LINK_LIFETIME);
        assertThat(sessions.redeemLoginCode(late)).isEmpty();
    }

    @Test
    void noSecretStandsInTheTextOfASession() {
        Session anna = sessions.open("token", "anna", "viewer");
        assertThat(anna.toString()).contains("anna").doesNotContain("token", anna.id(), anna.csrfToken());
    }

    @Test
    void wrongTokensMakeTheirOwnNetworkWait() throws Exception {
        LoginThrottle brake = new LoginThrottle(clock);
        InetAddress here = InetAddress.getByName("2001:db8::1");
        for (int i = 0; i < 3; i++) {
            brake.recordFailure(here);
        }
        assertThat(brake.remainingDelay(here)).isZero();
        brake.recordFailure(here);
        brake.recordFailure(here);
        assertThat(brake.remainingDelay(InetAddress.getByName("2001:db8::2"))).isEqualTo(Duration.ofSeconds(4));
        assertThat(brake.remainingDelay(InetAddress.getByName("2001:db9::1"))).isZero();
        for (int i = 0; i < 100; i++) {
            brake.recordFailure(here);
        }
        assertThat(brake.remainingDelay(here)).isEqualTo(Duration.ofMinutes(1));
        clock.pass(Duration.ofMinutes(1));
        assertThat(brake.remainingDelay(here)).isZero();
        brake.recordSuccess(here);
        brake.recordFailure(here);
        assertThat(brake.remainingDelay(here)).isZero();
    }

    @Test
    void tenantsCannotLogAnAdministratorOut() {
        Session anna = sessions.open("token", "anna", "operator");
        for (int i = 0; i <= Sessions.MAX_SESSIONS; i++) {
            sessions.open("token", "key" + i, Session.TENANT);
        }
        assertThat(sessions.find(anna.id(), true)).isPresent();
    }

    @Test
    void anAccountWithManyKeysEvictsOnlyItsOwnSessions() {
        Session other = sessions.open("token", "other", Session.TENANT, "sales");
        Session first = sessions.open("token", "first", Session.TENANT, "lab");
        for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
            sessions.open("token", "key" + i, Session.TENANT, "lab");
        }
        assertThat(sessions.find(other.id(), true)).isPresent();
        assertThat(sessions.find(first.id(), true)).isEmpty();
    }
}
