package io.spillway.appliance.tier;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.SessionClaims;
import io.spillway.identity.sso.ExternalUser;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Temporary credentials under a clock that the test moves. */
class CredentialExpiryTest {
    private final SetClock clock = new SetClock(Instant.parse("2027-01-01T00:00:00Z"));

    @TempDir
    Path folder;

    @Test
    void aSessionEndsAtItsExpiryOrWithItsKey() throws Exception {
        try (TierOnDisk node = TierOnDisk.open(folder, new NodeIdentity(NodeIdentity.FORMAT,
                new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()), clock.now), clock)) {
            var key = new AccessKey("KEY", new Secret("secret"), AccountName.DEFAULT);
            node.keys().add(key, Optional.of(clock.now.plusSeconds(1000)));
            Authenticator credentials = node.routes().credentials();
            Optional<Secret> brief = Optional.of(credentials.issue(key, claims(900)).token());
            Optional<Secret> overlong = Optional.of(credentials.issue(key, claims(5000)).token());

            clock.now = clock.instant().plusSeconds(899);
            assertThat(credentials.find("SESSION", brief)).isPresent();
            clock.now = clock.instant().plusSeconds(1);
            assertThatThrownBy(() -> credentials.find("SESSION", brief)).hasMessageContaining("expired");
            assertThat(credentials.find("SESSION", overlong)).isPresent();
            clock.now = clock.instant().plusSeconds(100);
            assertThatThrownBy(() -> credentials.find("SESSION", overlong)).hasMessageContaining("revoked");
        }
    }

    @Test
    void aDashboardLoginEndsWithItsSessionOrTheMasterKey() throws Exception {
        MasterKey master = MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL,
                new SecureRandom());
        var providers = new SingleSignOn(new Configuration.Builder().set("oidc.issuer=http://127.0.0.1")
                .set("oidc.client-id=spillway").set("sso.authors=staff").build().sso(), master, clock);
        var alice = new ExternalUser("oidc:alice", "", "", Map.of(), List.of("staff"));
        String first = providers.adminToken(alice).reveal();
        assertThat(providers.find(first).map(SingleSignOn.Login::role)).contains("author");

        clock.now = clock.instant().plus(Duration.ofHours(8));
        assertThat(providers.find(first)).isEmpty();
        String second = providers.adminToken(alice).reveal();
        master.rotate();
        master.dropPreviousKeys();
        assertThat(providers.find(second)).isEmpty();
    }

    private SessionClaims claims(int seconds) {
        long now = clock.now.getEpochSecond();
        return new SessionClaims("SESSION", now, now + seconds, "", List.of(), "", List.of(), Map.of());
    }
}
