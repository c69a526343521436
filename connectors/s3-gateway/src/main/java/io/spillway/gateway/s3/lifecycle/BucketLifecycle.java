package io.spillway.gateway.s3.lifecycle;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.gateway.s3.storageclass.StorageClasses.Destination;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;
import io.spillway.policy.lifecycle.Lifecycle;
import io.spillway.policy.lifecycle.Lifecycle.Expiration;
import io.spillway.policy.lifecycle.Lifecycle.Filter;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentExpiration;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentTransition;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.policy.lifecycle.Lifecycle.Transition;
import io.spillway.policy.lifecycle.Lifecycle.When;
import io.spillway.policy.lifecycle.LifecycleException;
import io.spillway.policy.lifecycle.LifecycleReader;

/** Gets, puts and deletes the lifecycle configuration of a bucket. A put replaces all rules. */
public final class BucketLifecycle {
    private static final String MIN_OBJECT_SIZE_HEADER = "x-amz-transition-default-minimum-object-size";
    /** A configuration is one metadata log entry, whose limit is twice this size. */
    private static final int MAX_BODY = 512 << 10;

    private final Containers containers;
    private final StorageClasses classes;

    public BucketLifecycle(Containers containers, StorageClasses classes) {
        this.containers = containers;
        this.classes = classes;
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        StoredLifecycle stored = containers.lifecycle(call.context(), call.bucket()).orElseThrow(
                () -> new S3Exception(S3ErrorCode.NO_SUCH_LIFECYCLE, "The lifecycle configuration does not exist")
                        .withDetail("BucketName", call.bucket().localName()));
        return S3Response.xml(toXml(stored.parseRules())).withHeader(MIN_OBJECT_SIZE_HEADER,
                stored.smallObjects().header());
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        String header = call.header(MIN_OBJECT_SIZE_HEADER).orElse(SmallObjects.STAY.header());
        SmallObjects small = SmallObjects.of(header).orElseThrow(() -> S3Exception.invalidRequest(
                "Invalid TransitionDefaultMinimumObjectSize found: " + header + ". It is "
                        + SmallObjects.STAY.header() + " or " + SmallObjects.STAY_OUT_OF_WARM_CLASSES.header()));
        String text = new String(call.checkedBody().readSmall(MAX_BODY, call.heap()), StandardCharsets.UTF_8);
        Lifecycle lifecycle = read(text);
        for (String storageClass : lifecycle.storageClasses()) {
            if (!Lifecycle.STORAGE_CLASSES.contains(storageClass)) {
                requireKnownCustomClass(call.owner(), storageClass);
            }
            requireDestination(call.owner(), storageClass);
        }
        String written = new String(toXml(lifecycle).bytes(), StandardCharsets.UTF_8);
        containers.setLifecycle(call.context(), call.bucket(), Optional.of(new StoredLifecycle(written, small)));
        return S3Response.of(200).withHeader(MIN_OBJECT_SIZE_HEADER, small.header());
    }

    /** A class that S3 does not have must be one that listings show here. */
    private void requireKnownCustomClass(AccountName account, String storageClass) throws S3Exception {
        if (storageClass.equalsIgnoreCase(ObjectStat.STANDARD)
                || Lifecycle.STORAGE_CLASSES.contains(storageClass.toUpperCase(Locale.ROOT))
                || classes.destination(account, storageClass) instanceof Destination.Missing) {
            throw XmlInput.malformed("the StorageClass of a transition is the name of a target or one of "
                    + String.join(", ", Lifecycle.STORAGE_CLASSES) + "; it is \"" + storageClass + "\"");
        }
    }

    private void requireDestination(AccountName account, String storageClass) throws S3Exception {
        switch (classes.destination(account, storageClass)) {
            case Destination.Open _ -> {
            }
            case Destination.Closed(String target) -> throw new S3Exception(S3ErrorCode.ACCESS_DENIED,
                    "Lifecycle rules of account " + account + " may not move objects to " + storageClass
                            + ", which is target " + target
                            + " here. The operator can allow it: spillway target accounts "
                            + target + " --add " + account);
            case Destination.Missing _ -> throw S3Exception.invalidArgument("StorageClass", storageClass,
                    "No target here has the storage class " + storageClass
                            + ". The operator can add one, or map the class to a target: s3.storage-classes."
                            + storageClass + " in the configuration");
        }
    }

    public S3Response delete(S3Call call) throws ObjectStoreException {
        containers.setLifecycle(call.context(), call.bucket(), Optional.empty());
        return S3Response.of(204);
    }

    private static Lifecycle read(String text) throws S3Exception {
        try {
            return LifecycleReader.readWithAnyClass(text, BucketLifecycle::newId);
        } catch (LifecycleException e) {
            throw new S3Exception(switch (e.kind()) {
                case MALFORMED_XML -> S3ErrorCode.MALFORMED_XML;
                case INVALID_ARGUMENT -> S3ErrorCode.INVALID_ARGUMENT;
                case INVALID_REQUEST -> S3ErrorCode.INVALID_REQUEST;
            }, String.valueOf(e.getMessage()));
        }
    }

    /** Generates an ID for a rule without one, in S3's format. */
    private static String newId() {
        return Base64.getEncoder().encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));
    }

    private static XmlOutput toXml(Lifecycle lifecycle) {
        XmlOutput xml = XmlOutput.inS3Namespace("LifecycleConfiguration");
        for (LifecycleRule rule : lifecycle.rules()) {
            xml.open("Rule").element("ID", rule.id());
            writeFilter(xml, rule.filter());
            xml.element("Status", rule.enabled() ? "Enabled" : "Disabled");
            rule.expiration().ifPresent(expiration -> writeExpiration(xml, expiration));
            for (Transition transition : rule.transitions()) {
                writeSchedule(xml.open("Transition"), transition.when()).element("StorageClass",
                        transition.storageClass())
                        .close();
            }
            rule.noncurrentExpiration().ifPresent(expiration -> writeNoncurrent(xml, expiration));
            for (NoncurrentTransition transition : rule.noncurrentTransitions()) {
                writeNoncurrent(xml.open("NoncurrentVersionTransition"), transition.days(), transition.newer())
                        .element("StorageClass", transition.storageClass()).close();
            }
            rule.abortAfter().ifPresent(days -> xml.open("AbortIncompleteMultipartUpload")
                    .element("DaysAfterInitiation", days).close());
            xml.close();
        }
        return xml;
    }

    private static void writeFilter(XmlOutput xml, Filter filter) {
        if (filter.form() == Filter.Form.PREFIX) {
            xml.element("Prefix", filter.prefix());
            return;
        }
        xml.open("Filter");
        boolean several = filter.conditionCount() > 1;
        if (several) {
            xml.open("And");
        }
        xml.element("Prefix", filter.prefix());
        for (Map.Entry<String, String> tag : new TreeMap<>(filter.tags()).entrySet()) {
            xml.open("Tag").element("Key", tag.getKey()).element("Value", tag.getValue()).close();
        }
        xml.element("ObjectSizeGreaterThan", filter.larger().map(String::valueOf))
                .element("ObjectSizeLessThan", filter.smaller().map(String::valueOf));
        if (several) {
            xml.close();
        }
        xml.close();
    }

    private static void writeExpiration(XmlOutput xml, Expiration expiration) {
        xml.open("Expiration");
        switch (expiration) {
            case Expiration.Objects(When when) -> writeSchedule(xml, when);
            case Expiration.LoneMarkers(boolean deleted) -> xml.element("ExpiredObjectDeleteMarker", deleted);
        }
        xml.close();
    }

    private static XmlOutput writeSchedule(XmlOutput xml, When when) {
        return switch (when) {
            case When.Days(int days) -> xml.element("Days", days);
            case When.Date(var midnight) -> xml.element("Date", HttpDates.formatForXml(midnight));
        };
    }

    private static void writeNoncurrent(XmlOutput xml, NoncurrentExpiration expiration) {
        writeNoncurrent(xml.open("NoncurrentVersionExpiration"), expiration.days(), expiration.newer()).close();
    }

    private static XmlOutput writeNoncurrent(XmlOutput xml, int days, int newer) {
        return xml.element("NoncurrentDays", days).element("NewerNoncurrentVersions",
                Optional.of(newer).filter(count -> count > 0).map(String::valueOf));
    }
}
