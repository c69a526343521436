package io.spillway.gateway.s3.bucket;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.access.AccessSettings;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.object.RequestAttributes;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Endpoints;
import io.spillway.gateway.s3.tagging.TagRules;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;

/** The operations on buckets. */
public final class Buckets {
    /** The region whose buckets have no location constraint, for the sake of S3's history. */
    private static final String UNNAMED_REGION = "us-east-1";
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final int MAX_BUCKETS = 10_000;
    private static final String ENABLED = "Enabled";
    private static final String SUSPENDED = "Suspended";

    private final Containers containers;
    private final AccessSettings access;
    private final Endpoints endpoints;

    public Buckets(Containers containers, AccessSettings access, Endpoints endpoints) {
        this.access = access;
        this.containers = containers;
        this.endpoints = endpoints;
    }

    public S3Response create(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        NewBucket wanted = readCreateConfiguration(call);
        return create(call.withConditionKeys(wanted::addKeys), wanted.tags());
    }

    private record NewBucket(String location, Tags tags) {
        void addKeys(ConditionKeys keys) {
            if (!location.isEmpty()) {
                keys.add("s3:LocationConstraint", location);
            }
            tags.pairs().forEach((name, value) -> {
                keys.add("aws:RequestTag/" + name, value);
                keys.add("aws:TagKeys", name);
            });
        }
    }

    private S3Response create(S3Call call, Tags tags) throws S3Exception, ObjectStoreException {
        RequestAttributes.requireOrdinaryBucket(call.headers());
        Optional<StoragePolicyName> policy = RequestAttributes.storagePolicy(call.headers());
        Map<String, String> documents = access.documentsForNewBucket(call);
        try {
            if (LockRules.isLockRequested(call.headers())) {
                containers.createLockingContainer(call.context(), call.bucket(), policy);
            } else {
                containers.createContainer(call.context(), call.bucket(), policy);
            }
        } catch (ObjectStoreException.ContainerExists e) {
            if (!e.byCaller() || !region(call).equals(UNNAMED_REGION) || policy.isPresent() || !tags.equals(Tags.NONE)
                    || wouldChange(call)) {
                throw e;
            }
            return withArn(call).withHeader("location", "/" + call.bucket().localName());
        }
        access.storeInitialDocuments(call, documents);
        if (!tags.equals(Tags.NONE)) {
            containers.tagContainer(call.context(), call.bucket(), tags);
        }
        return withArn(call).withHeader("location", "/" + call.bucket().localName());
    }

    /**
     * In us-east-1, S3 accepts a repeated creation and resets the ACL. Here it succeeds only if nothing would change.
     */
    private static boolean wouldChange(S3Call call) throws S3Exception, ObjectStoreException {
        BucketAccess existing = call.configuration().access();
        String ownership = existing.ownership().orElse(BucketAccess.Ownership.ObjectWriter).name();
        return LockRules.isLockRequested(call.headers())
                || !call.header("x-amz-object-ownership").orElse(ownership).equals(ownership)
                || call.context().access().acl().filter(acl -> !acl.equals(Acl.Canned.PRIVATE)).isPresent()
                || !existing.effectiveAcl(existing.storedAcl(), call.owner()).equals(Acl.privateTo(call.owner()));
    }

    public S3Response head(S3Call call) throws ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        return withArn(call).withHeader("x-amz-bucket-region", region(call));
    }

    private static S3Response withArn(S3Call call) {
        return S3Response.of(200).withHeader("x-amz-bucket-arn", "arn:aws:s3:::" + call.bucket().localName());
    }

    public S3Response delete(S3Call call) throws ObjectStoreException {
        containers.deleteContainer(call.context(), call.bucket());
        return S3Response.of(204);
    }

    public S3Response getLocation(S3Call call) throws ObjectStoreException {
        String region = region(call);
        containers.statContainer(call.context(), call.bucket());
        return S3Response.xml(XmlOutput.inS3Namespace("LocationConstraint")
                .appendText(region.equals(UNNAMED_REGION) ? "" : region));
    }

    /** A bucket that never had versions has no status, as in S3. */
    public S3Response getVersioning(S3Call call) throws ObjectStoreException {
        Optional<String> status = switch (containers.versioning(call.context(), call.bucket())) {
            case OFF -> Optional.empty();
            case ENABLED -> Optional.of(ENABLED);
            case SUSPENDED -> Optional.of(SUSPENDED);
        };
        return S3Response.xml(XmlOutput.inS3Namespace("VersioningConfiguration").element("Status", status));
    }

    public S3Response setVersioning(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Optional<Versioning> wanted = Optional.empty();
        XmlInput xml = XmlInput.open(call.body().readSmall(MAX_BODY_BYTES, call.heap()), "VersioningConfiguration");
        while (xml.nextChild()) {
            String name = xml.name();
            String value = xml.text().strip();
            switch (name) {
                case "Status" -> wanted = Optional.of(switch (value) {
                    case ENABLED -> Versioning.ENABLED;
                    case SUSPENDED -> Versioning.SUSPENDED;
                    default -> throw XmlInput.malformed("Status is Enabled or Suspended, not " + value);
                });
                case "MfaDelete" -> {
                    if (!value.equals("Disabled")) {
                        throw new S3Exception(S3ErrorCode.NOT_IMPLEMENTED,
                                "MFA delete is not implemented; leave MfaDelete out, or set it to Disabled");
                    }
                }
                default -> throw XmlInput.malformed("unknown element " + name);
            }
        }
        containers.setVersioning(call.context(), call.bucket(), wanted.orElseThrow(() -> new S3Exception(
                S3ErrorCode.ILLEGAL_VERSIONING, "The Versioning element must be specified")));
        return S3Response.of(200);
    }

    /** ListBuckets; the continuation token is the name of the last bucket of the page before. */
    public S3Response list(S3Call call) throws S3Exception, ObjectStoreException {
        String region = region(call);
        Optional<String> prefix = call.query().get("prefix");
        String after = call.query().get("continuation-token").orElse("");
        int limit = parseMaxBuckets(call.query().get("max-buckets"));
        List<ContainerStat> matching = containers.listContainers(call.context()).stream()
                .filter(stat -> stat.name().localName().startsWith(prefix.orElse("")))
                .filter(_ -> call.query().get("bucket-region").orElse(region).equals(region))
                .filter(stat -> stat.name().localName().compareTo(after) > 0).toList();
        List<ContainerStat> page = matching.subList(0, Math.min(limit, matching.size()));
        XmlOutput xml = XmlOutput.inS3Namespace("ListAllMyBucketsResult");
        String account = call.account().value();
        xml.open("Owner").element("ID", account).element("DisplayName", account).close().open("Buckets");
        for (ContainerStat stat : page) {
            xml.open("Bucket").element("Name", stat.name().localName())
                    .element("CreationDate", HttpDates.formatForXml(stat.created())).element("BucketRegion", region)
                    .close();
        }
        xml.close();
        if (page.size() < matching.size()) {
            xml.element("ContinuationToken", page.getLast().name().localName());
        }
        return S3Response.xml(xml.element("Prefix", prefix));
    }

    private static int parseMaxBuckets(Optional<String> text) throws S3Exception {
        if (text.isEmpty()) {
            return MAX_BUCKETS;
        }
        if (!text.get().matches("[0-9]{1,5}") || Integer.parseInt(text.get()) < 1
                || Integer.parseInt(text.get()) > MAX_BUCKETS) {
            throw S3Exception.invalidArgument("max-buckets", text.get(),
                    "max-buckets is a number from 1 to " + MAX_BUCKETS);
        }
        return Integer.parseInt(text.get());
    }

    /** Reads the body of CreateBucket: refuses another region, and returns the tags that the bucket is to have. */
    private NewBucket readCreateConfiguration(S3Call call) throws S3Exception, IOException {
        byte[] document = call.headers().has("content-length") || call.headers().has("transfer-encoding")
                ? call.body().readSmall(MAX_BODY_BYTES, call.heap())
                : new byte[0];
        Tags tags = Tags.NONE;
        String location = "";
        if (document.length == 0) {
            return new NewBucket(location, tags);
        }
        XmlInput xml = XmlInput.open(document, "CreateBucketConfiguration");
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "LocationConstraint" -> {
                    location = xml.text().strip();
                    requireOwnRegion(region(call), location);
                }
                case "Tags" -> tags = TagRules.ofNewBucket(xml);
                default ->
                    throw S3Exception.notImplemented("The element " + xml.name() + " of a bucket's configuration");
            }
        }
        return new NewBucket(location, tags);
    }

    private String region(S3Call call) {
        return endpoints.regionOf(call.namespace());
    }

    private static void requireOwnRegion(String region, String constraint) throws S3Exception {
        if (!constraint.isEmpty() && !constraint.equals(region)) {
            throw new S3Exception(S3ErrorCode.ILLEGAL_LOCATION_CONSTRAINT, "The " + constraint
                    + " location constraint is incompatible for the region specific endpoint this request was sent"
                    + " to; buckets are made in " + region + ".");
        }
    }

    /** The figures reveal the account's quota, so other accounts may not read them. */
    public S3Response getCapacity(S3Call call) throws S3Exception, ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        if (!call.owner().equals(call.account())) {
            throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Only the bucket's account may read its capacity");
        }
        Containers.Capacity bytes = containers.capacity(call.bucket());
        return S3Response
                .xml(XmlOutput.inS3Namespace("BucketCapacity").element("Used", bytes.used()).element("Available",
                        bytes.available()));
    }
}
