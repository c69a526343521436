package io.spillway.appliance.wiring;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.admin.ClusterAudit;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.log.AuditLog;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.identity.IdentityAdministration;
import io.spillway.identity.action.IamService;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.ShareLinks;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.leak.LeakedKeys;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.identity.store.EntityStore;
import io.spillway.keys.MasterKey;
import jakarta.inject.Singleton;

/** Assembles IAM, STS and single sign-on. */
@Factory
final class IdentityFactory {
    private final Clock clock;
    private final SecureRandom random;
    private final EntityStore store;

    IdentityFactory(SealedIdentities documents, Clock clock, SecureRandom random) {
        this.clock = clock;
        this.random = random;
        this.store = new EntityStore(documents);
    }

    @Singleton
    Authenticator authenticator(SealedAccessKeys keys) {
        return new Authenticator(keys, store, clock);
    }

    @Singleton
    ShareLinks shareLinks(ClusterNode cluster) {
        return new ShareLinks(cluster.directory().stateStore(), store, random, clock);
    }

    @Singleton
    IdentityAdministration administration() {
        return new IdentityAdministration(store, random);
    }

    @Singleton
    LeakedKeys leakedKeys(SealedAccessKeys keys, ClusterNode cluster) {
        return new LeakedKeys(store, keys, cluster.directory(), random, clock);
    }

    @Singleton
    SingleSignOn singleSignOn(Configuration configuration, MasterKey master) throws StartException {
        try {
            return new SingleSignOn(configuration.sso(), master, clock);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    @Singleton
    NamedGrants namedGrants(ClusterNode cluster) {
        return new NamedGrants(store, cluster.directory());
    }

    @Singleton
    IamService iam(NamedGrants grants, Authenticator authenticator, SingleSignOn providers, Metrics metrics,
            BeanProvider<ClusterAudit> audit) {
        return new IamService(store, grants, authenticator, providers, new IamService.Observer() {
            @Override
            public boolean canAudit() {
                return AuditLog.hasCapacity();
            }

            @Override
            public void onChange(String who, String action, Map<String, String> subject, String client) {
                audit.get().replicate(AuditLog.write(who, action, subject, 200, client));
            }

            @Override
            public void onRequestEnd(String action, int status) {
                metrics.iamEnded(action, status);
            }
        }, random, clock);
    }
}
