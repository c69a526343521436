package io.spillway.gateway.s3.object;

import java.time.Clock;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;
/**
 * Veeam's Smart Object Storage API (SOSAPI): two virtual objects in every bucket, from which Veeam learns the capacity.
 * They are not listed, and a stored object of the same key takes precedence.
 */
public final class VeeamSystemObjects {
    private static final String FOLDER = ".system-d26a9498-cb7c-4a87-a44a-8ae204f5ba6c/";
    private static final String SYSTEM = FOLDER + "system.xml";
    private static final String CAPACITY = FOLDER + "capacity.xml";

    private final Containers containers;
    private final Clock clock;

    public VeeamSystemObjects(Containers containers, Clock clock) {
        this.containers = containers;
        this.clock = clock;
    }

    /** Answers an authorised read that found no stored object. Only the bucket's own account sees the virtual ones. */
    public Optional<S3Response> find(S3Call call) throws ObjectStoreException {
        String key = call.key().value();
        if (!(key.equals(SYSTEM) || key.equals(CAPACITY)) || call.request().principal().isAnonymous()
                || !call.owner().equals(call.account())) {
            return Optional.empty();
        }
        byte[] document = (key.equals(SYSTEM) ? system() : capacityXml(containers.capacity(call.bucket()))).bytes();
        String etag = HexFormat.of().formatHex(ChecksumDigest.of(ChecksumAlgorithm.MD5, document));
        return Optional.of(new S3Response(200,
                Map.of("etag", ObjectHeaders.quoteEtag(etag), "last-modified",
                        HttpDates.formatForHeader(clock.instant())),
                new S3Response.Xml(document)));
    }

    /** The quotation marks are part of the protocol. */
    private static XmlOutput system() {
        return XmlOutput.withoutNamespace("SystemInfo").element("ProtocolVersion", "\"1.0\"")
                .element("ModelName", "\"Spillway\"")
                .open("ProtocolCapabilities").element("CapacityInfo", true).element("UploadSessions", false)
                .element("IAMSTS", false);
    }

    private static XmlOutput capacityXml(Containers.Capacity bytes) {
        return XmlOutput.withoutNamespace("CapacityInfo").element("Capacity", bytes.used() + bytes.available())
                .element("Available", bytes.available()).element("Used", bytes.used());
    }
}
