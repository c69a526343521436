package io.spillway.gateway.s3;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.util.Optional;

import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.auth.RequestVerifier;
import io.spillway.gateway.s3.draft.BucketDraft;
import io.spillway.gateway.s3.http.Frontend;
import io.spillway.gateway.s3.http.GatewayServer;
import io.spillway.gateway.s3.http.PeerSiteHandler;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.request.Endpoints;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.gateway.s3.tls.CertificateFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running S3 gateway in front of an object store. */
public final class S3Gateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(S3Gateway.class);

    private final GatewayServer server;
    private final Optional<CertificateFiles> certificates;

    private final Drafts bucketDraftFactory;

    /** Makes drafts of bucket settings, which this gateway's operations check. */
    public interface Drafts {
        BucketDraft of(RequestContext owner, ContainerName bucket, BucketDraft.Expected expected);
    }

    private S3Gateway(GatewayServer server, Optional<CertificateFiles> certificates, Drafts bucketDraftFactory) {
        this.bucketDraftFactory = bucketDraftFactory;
        this.server = server;
        this.certificates = certificates;
    }

    /**
     * Starts listening for S3, site replication, IAM and STS requests.
     *
     * @param classes where writes and lifecycle rules send objects of a storage class
     * @param observer notified of every request
     * @param clock used to check the age of signatures
     * @throws IOException if the address cannot be bound; the message gives the cause and remedy
     * @throws CertificateException if the certificate files are unusable; the message names the file
     */
    public static S3Gateway start(S3GatewayConfiguration configuration, ObjectStore store, AccessKeys keys,
            StorageClasses classes, PeerSiteHandler site, IamApi iam, OperatorTags operators, RequestObserver observer,
            Clock clock)
            throws IOException, CertificateException {
        RequestVerifier verifier = new RequestVerifier(keys, clock,
                new Endpoints(store.namespaces(), configuration.region(), configuration.domain()),
                configuration.presignedV2());
        Optional<CertificateFiles> certificates = configuration.tls().isPresent()
                ? Optional.of(CertificateFiles.open(configuration.tls().get().certificate(),
                        configuration.tls().get().key()))
                : Optional.empty();
        InetSocketAddress address = new InetSocketAddress(configuration.host(), configuration.port());
        try {
            GatewayServer server = GatewayServer.start(
                    new S3Service(store, classes, verifier, configuration, site, iam, operators, clock),
                    observer,
                    address, configuration.limits(), configuration.proxies(),
                    certificates.map(CertificateFiles::keyManager), clock);
            if (certificates.isEmpty() && !server.address().getAddress().isLoopbackAddress()) {
                LOG.warn(
                        "the S3 port {}:{} speaks plain HTTP to other machines: traffic can be read and"
                                + " changed in transit. Set s3.tls.certificate and s3.tls.key",
                        configuration.host(),
                        server.address().getPort());
            }
            return new S3Gateway(server, certificates,
                    (owner, bucket, expected) -> new BucketDraft(owner, bucket, store, classes, expected,
                            (draft, known) -> new S3Service(draft, known, verifier, configuration, site, iam, operators,
                                    clock)::dispatch));
        } catch (IOException | RuntimeException e) {
            certificates.ifPresent(CertificateFiles::close);
            throw e;
        }
    }

    public Drafts drafts() {
        return bucketDraftFactory;
    }

    /** Returns the bound address, with the actual port. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Serves another API until this gateway closes, and returns the address that it got. */
    public InetSocketAddress listen(InetSocketAddress address, Frontend frontend, RequestObserver observer)
            throws IOException {
        return server.listen(address, frontend, observer);
    }

    /** Stops accepting requests, waits up to the close timeout for running ones, then closes all connections. */
    @Override
    public void close() {
        server.close();
        certificates.ifPresent(CertificateFiles::close);
    }
}
