package io.spillway.appliance.wiring;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.configuration.S3Configuration;
import io.spillway.appliance.log.RequestLog;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.request.RequestFunctions;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.gateway.s3.S3GatewayConfiguration;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.http.PeerSiteHandler;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.report.AccessLogs;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.ShareLinks;
import io.spillway.keys.MasterKey;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.statistics.Traffic;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;
import jakarta.inject.Singleton;

/** Opens the S3 port. */
@Factory
final class GatewayFactory {

    private final Configuration configuration;
    private final Clock clock;
    private final ShutdownStack shutdown;

    GatewayFactory(Configuration configuration, Clock clock, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.clock = clock;
        this.shutdown = shutdown;
    }

    /** What counts the requests of every API. */
    record Observers(Metrics metrics, Traffic traffic, ClientLatency latency, AccessLogs accessLogs) {
        void onRequestFinished(RequestObserver.Request request) {
            metrics.onRequestFinished(request);
            traffic.onRequestFinished(request);
            latency.onRequestFinished(request);
            accessLogs.onRequestFinished(request);
        }
    }

    @Singleton
    Observers observers(Metrics metrics, Traffic traffic, TieringEngine engine, AccessLogs accessLogs) {
        return new Observers(metrics, traffic, new ClientLatency(engine.moveThrottle()), accessLogs);
    }

    @Singleton
    OperatorTags operatorTags(MasterKey master) {
        return new OperatorTags(() -> master.derive("operator tags"), clock);
    }

    @Singleton
    S3Gateway gateway(ClusterNode cluster, Authenticator keys, ShareLinks links, IamApi iam, PolicyRegistry policies,
            TieringEngine engine,
            Recalls recalls, SitePairs pairs, Observers observers,
            Deployments functions, Invoker invoker, OperatorTags operators) throws StartException {
        cluster.setFilters(new SwiftFilters(cluster.store(), SwiftFactory.containerNames(cluster),
                new RequestFunctions(functions, invoker, Runtime.getRuntime().maxMemory() / 8, clock), clock));
        RequestLog requestLog = new RequestLog(Map.of());

        var classes = new TargetClasses(policies, engine, recalls);
        S3Gateway gateway = shutdown.add("S3 port",
                startGateway(cluster.store(), links.withLinkAliases(keys), classes, siteEndpoint(pairs), iam, operators,
                        request -> {
                            observers.onRequestFinished(request);
                            requestLog.onRequestFinished(request);
                        }));
        // The peer's long polls would keep the gateway from draining, so they end first.
        shutdown.add("calls of the peer site", pairs);
        Listeners.warnOfPlainHttp("s3", configuration.s3().address(), configuration.s3().tls().isPresent());
        return gateway;
    }

    private S3Gateway startGateway(ObjectStore store, AccessKeys keys,
            StorageClasses classes, PeerSiteHandler site, IamApi iam, OperatorTags operators, RequestObserver observer)
            throws StartException {
        S3Configuration s3 = configuration.s3();
        HostPort address = s3.address();
        try {
            return S3Gateway.start(new S3GatewayConfiguration(address.host(), address.port(), s3.domain(), s3.region(),
                    s3.tls(), s3.presignedV2(),
                    configuration.gatewayLimits(), s3.ownership(), configuration.encryption().customerKeysOverHttp(),
                    configuration.proxy().trusted()),
                    store, keys, classes, site, iam, operators, observer, clock);
        } catch (CertificateException e) {
            throw new StartException("s3.tls: " + e.getMessage(), e);
        } catch (IOException e) {
            throw Listeners.explainBindFailure("s3.address", address, e);
        }
    }

    private static PeerSiteHandler siteEndpoint(SitePairs pairs) {
        return new PeerSiteHandler() {
            @Override
            public Optional<PeerRequest> admit(String path, String authorization) {
                return pairs.admit(path, authorization).map(visit -> new PeerRequest() {
                    @Override
                    public boolean isNew() {
                        return visit.isNew();
                    }

                    @Override
                    public byte[] respond(byte[] call) throws IOException {
                        return visit.answer(call);
                    }
                });
            }

            @Override
            public Optional<Instant> replicatedUpTo(NamespaceName namespace) {
                return pairs.find(namespace).flatMap(SitePair::recoveryPoint);
            }
        };
    }
}
