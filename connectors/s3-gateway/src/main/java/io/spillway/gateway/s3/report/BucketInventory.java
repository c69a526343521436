package io.spillway.gateway.s3.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.BucketDocument;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;
/**
 * A bucket's inventory configurations. Each is a document of its own, so concurrent changes to different ones are safe.
 */
public final class BucketInventory {
    private static final String KIND = "inventory";
    private static final String ARN = "arn:aws:s3:::";
    /** A bucket's inventory configurations must fit in one page of S3's listing. */
    private static final int MAX_CONFIGURATIONS = 100;
    private static final BucketDocument DOCUMENT = new BucketDocument(KIND, """
            InventoryConfiguration: Id IsEnabled Destination Filter? IncludedObjectVersions OptionalFields? Schedule
            Destination: S3BucketDestination
            S3BucketDestination: AccountId? Bucket Format Prefix? Encryption?
            Encryption: SSE-S3? SSE-KMS?
            SSE-KMS: KeyId
            Filter: Prefix?
            OptionalFields: Field*
            Schedule: Frequency
            Id = [A-Za-z0-9._-]{1,64}
            IsEnabled = true|false
            Format = CSV|ORC|Parquet
            IncludedObjectVersions = All|Current
            Frequency = Daily|Weekly
            """);

    private final Containers containers;

    public BucketInventory(Containers containers) {
        this.containers = containers;
    }

    public S3Response list(S3Call call) throws ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        XmlOutput xml = XmlOutput.inS3Namespace("ListInventoryConfigurationsResult");
        parseConfigurations(containers.configuration(call.bucket()).documents())
                .forEach(inventory -> inventory.writeTo(xml));
        return S3Response.xml(xml.element("IsTruncated", false));
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        return S3Response.xml(DOCUMENT.parse(containers.setting(call.context(), call.bucket(), documentKindFor(call))
                .orElseThrow(() -> new S3Exception(S3ErrorCode.NO_SUCH_CONFIGURATION,
                        "The specified configuration does not exist.")))
                .document());
    }

    public S3Response put(S3Call received) throws S3Exception, ObjectStoreException, IOException {
        XmlElement inventory = DOCUMENT.parseRequestBody(received);
        S3Call call = received.withConditionKeys(keys -> inventory.find("OptionalFields")
                .ifPresent(fields -> fields.childTexts("Field")
                        .forEach(field -> keys.add("s3:InventoryAccessibleOptionalFields", field))));
        containers.statContainer(call.context(), call.bucket());
        if (!inventory.findText("Id").equals(call.query().get("id"))) {
            throw new S3Exception(S3ErrorCode.ID_MISMATCH,
                    "Document ID does not match the specified configuration ID.");
        }
        destinationBucket(inventory);
        InventoryField.of(inventory);
        if (!destination(inventory).requireText("Format").equals("CSV")) {
            throw new S3Exception(S3ErrorCode.NOT_IMPLEMENTED, "ORC and Parquet reports are not implemented; use CSV");
        }
        parseEncryption(inventory);
        Map<String, String> documents = containers.configuration(call.bucket()).documents();
        if (!documents.containsKey(documentKindFor(call))
                && parseConfigurations(documents).size() >= MAX_CONFIGURATIONS) {
            throw new S3Exception(S3ErrorCode.TOO_MANY_CONFIGURATIONS,
                    "A bucket can have at most " + MAX_CONFIGURATIONS + " inventory configurations.");
        }
        containers.configure(call.context(), call.bucket(), documentKindFor(call),
                Optional.of(BucketDocument.toXmlText(inventory)));
        return S3Response.of(204);
    }

    public S3Response delete(S3Call call) throws S3Exception, ObjectStoreException {
        get(call);
        containers.configure(call.context(), call.bucket(), documentKindFor(call), Optional.empty());
        return S3Response.of(204);
    }

    static List<XmlElement> parseConfigurations(Map<String, String> documents) {
        return documents.entrySet().stream().filter(document -> document.getKey().startsWith(KIND))
                .map(document -> DOCUMENT.parse(document.getValue()))
                .sorted(Comparator.comparing(inventory -> inventory.requireText("Id"))).toList();
    }

    static XmlElement destination(XmlElement inventory) {
        return inventory.find("Destination", "S3BucketDestination").orElseThrow();
    }

    /** The encryption of the report's files; empty for the destination's default. */
    static Optional<Encryption> parseEncryption(XmlElement inventory) throws S3Exception {
        List<XmlElement> kinds = destination(inventory).find("Encryption").map(XmlElement::children).orElse(List.of());
        if (kinds.size() > 1) {
            throw XmlInput.malformed("Encryption holds either SSE-S3 or SSE-KMS");
        }
        if (kinds.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> keyId = kinds.getFirst().findText("KeyId");
        return Optional
                .of(keyId.isEmpty()
                        ? Encryption.S3
                        : EncryptionHeaders.parseManagedEncryption("aws:kms", keyId.get(),
                                "", false));
    }

    static ContainerName destinationBucket(XmlElement inventory) throws S3Exception {
        String arn = destination(inventory).requireText("Bucket");
        if (!arn.startsWith(ARN)) {
            throw new S3Exception(S3ErrorCode.INVALID_S3_DESTINATION_BUCKET,
                    "Invalid bucket ARN; write " + ARN + "BUCKET.");
        }
        return ResourcePath.parseBucketName(arn.substring(ARN.length()));
    }

    /** An ID may be longer than a kind, and has a larger alphabet. */
    private static String documentKindFor(S3Call call) {
        return KIND + "-"
                + UUID.nameUUIDFromBytes(call.query().get("id").orElseThrow().getBytes(StandardCharsets.UTF_8));
    }
}
