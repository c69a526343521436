package io.spillway.gateway.s3;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.InMemoryObjectStore;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.http.PeerSiteHandler;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** A gateway over a store in memory, with a key of each of two accounts. */
public final class GatewayFixture implements AutoCloseable {
    static final PeerSiteHandler CLOSED = new PeerSiteHandler() {
        @Override
        public Optional<PeerRequest> admit(String path, String authorization) {
            return Optional.empty();
        }

        @Override
        public Optional<Instant> replicatedUpTo(NamespaceName namespace) {
            return Optional.empty();
        }
    };

    /** For a gateway that serves S3 alone. */
    static final IamApi NO_IAM = _ -> {
        throw new IamException(IamException.Code.INVALID_ACTION, "This endpoint serves only S3.");
    };

    public static final AccessKey KEY = new AccessKey("AKIAIOSFODNN7EXAMPLE",
            new Secret("wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"), new AccountName("default"));
    public static final AccessKey OTHER_KEY = new AccessKey("AKIAOTHER", new Secret("other-secret"),
            new AccountName("other"));
    public static final String REGION = "us-east-1";

    private final S3Gateway gateway;
    /** The classes to which moves were queued. */
    final List<String> moves;

    public static ObjectStore store() {
        return new InMemoryObjectStore(ownersOnly(), Clock.systemUTC(), new Random(7),
                List.of(new StoragePolicyName("single"), new StoragePolicyName("two-copies")));
    }

    /** Whoever owns a resource may do anything with it, and the appliance itself may read. */
    private static Authoriser ownersOnly() {
        return (context, action, resource, _) -> {
            if (!(context.principal() instanceof Principal.AccountPrincipal caller
                    ? caller.account().equals(resource.owner())
                    : action.isRead())) {
                throw new ObjectStoreException.AccessDenied(action, resource);
            }
        };
    }

    public static GatewayFixture start() {
        return start(store(), UnaryOperator.identity(), Clock.systemUTC());
    }

    public static GatewayFixture start(ObjectStore store, UnaryOperator<S3GatewayConfiguration> change, Clock clock) {
        return start(store, change, RequestObserver.NONE, clock);
    }

    public static GatewayFixture start(ObjectStore store, UnaryOperator<S3GatewayConfiguration> change,
            RequestObserver observer, Clock clock) {
        return start(store, change, CLOSED, observer, clock);
    }

    static GatewayFixture start(ObjectStore store, UnaryOperator<S3GatewayConfiguration> change, PeerSiteHandler site,
            RequestObserver observer, Clock clock) {
        InMemoryAccessKeys keys = new InMemoryAccessKeys();
        keys.add(KEY);
        keys.add(OTHER_KEY);
        var classes = new Classes();
        try {
            return new GatewayFixture(S3Gateway.start(
                    change.apply(Configurations.withPort(Configurations.DEFAULT, 0)), store, keys,
                    classes, site, NO_IAM, new OperatorTags(List::of, clock), observer, clock), classes.moves);
        } catch (IOException | CertificateException e) {
            throw new AssertionError(e);
        }
    }

    /** Targets that take nothing; the appliance's tests have real ones. */
    static final class Classes implements StorageClasses {
        private final List<String> moves = new CopyOnWriteArrayList<>();

        @Override
        public boolean acceptsObjects(NamespaceName namespace, String storageClass) {
            return true;
        }

        @Override
        public Destination destination(AccountName account, String storageClass) {
            return switch (storageClass) {
                case "GLACIER_IR", "GLACIER", "STANDARD_IA", "shelf" -> new Destination.Open();
                case "ONEZONE_IA" -> new Destination.Closed("near");
                default -> new Destination.Missing();
            };
        }

        @Override
        public boolean isUsedByPolicy(AccountName account, ContainerName bucket, String target) {
            return false;
        }

        @Override
        public void move(RequestContext context, ObjectRef version, String storageClass) {
            moves.add(storageClass);
        }
    }

    private GatewayFixture(S3Gateway gateway, List<String> moves) {
        this.moves = moves;
        this.gateway = gateway;
    }

    public InetSocketAddress address() {
        return gateway.address();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + address().getPort());
    }

    public static AwsCredentialsProvider credentials(AccessKey key) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(key.id(), key.secret().reveal()));
    }

    @Override
    public void close() {
        gateway.close();
    }
}
