package io.spillway.gateway.s3.encryption;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.encryption.BucketEncryption;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;
/** GetBucketEncryption, PutBucketEncryption and DeleteBucketEncryption. */
public final class DefaultEncryption {
    private static final String ROOT = "ServerSideEncryptionConfiguration";
    private static final String BY_DEFAULT = "ApplyServerSideEncryptionByDefault";
    /** One rule with the longest key ID fits many times. */
    private static final int MAX_BODY = 16 << 10;

    private final Containers buckets;

    public DefaultEncryption(Containers buckets) {
        this.buckets = buckets;
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        BucketEncryption rule = buckets.setting(call.context(), call.bucket(), BucketEncryption.KIND)
                .map(BucketEncryption::parse)
                .orElseThrow(() -> new S3Exception(S3ErrorCode.NO_ENCRYPTION_CONFIGURATION,
                        "The server side encryption configuration was not found")
                        .withDetail("BucketName", call.bucket().localName()));
        XmlOutput xml = XmlOutput.inS3Namespace(ROOT).open("Rule");
        rule.byDefault()
                .ifPresent(encryption -> xml.open(BY_DEFAULT)
                        .element("SSEAlgorithm", EncryptionHeaders.algorithm(encryption))
                        .element("KMSMasterKeyID", Optional.of(encryption.keyId()).filter(id -> !id.isEmpty())).close()
                        .element("BucketKeyEnabled", encryption.bucketKey()));
        if (rule.blocksCustomerKeys()) {
            xml.open("BlockedEncryptionTypes").element("EncryptionType", "SSE-C").close();
        }
        return S3Response.xml(xml.close());
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlInput xml = XmlInput.open(call.body().readSmall(MAX_BODY, call.heap()), ROOT);
        if (!xml.nextChild() || !xml.name().equals("Rule")) {
            throw XmlInput.malformed("it needs a Rule");
        }
        BucketEncryption rule = readRule(xml);
        if (xml.nextChild()) {
            throw XmlInput.malformed("it takes exactly one Rule");
        }
        buckets.configure(call.context(), call.bucket(), BucketEncryption.KIND, Optional.of(rule.document()));
        return S3Response.of(200);
    }

    public S3Response delete(S3Call call) throws ObjectStoreException {
        buckets.configure(call.context(), call.bucket(), BucketEncryption.KIND, Optional.empty());
        return S3Response.of(204);
    }

    private static BucketEncryption readRule(XmlInput xml) throws S3Exception {
        Encryption byDefault = null;
        boolean bucketKey = false;
        boolean blocked = false;
        while (xml.nextChild()) {
            switch (xml.name()) {
                case BY_DEFAULT -> byDefault = byDefault(xml);
                case "BucketKeyEnabled" -> bucketKey = oneOf(xml, "true", "false").equals("true");
                case "BlockedEncryptionTypes" -> {
                    while (xml.nextChild()) {
                        blocked |= oneOf(xml, "SSE-C", "NONE").equals("SSE-C");
                    }
                }
                default -> throw XmlInput.malformed("a Rule has no " + xml.name());
            }
        }
        return new BucketEncryption(byDefault == null
                ? Optional.empty()
                : Optional.of(new Encryption(byDefault.kind(), byDefault.keyId(), "", bucketKey)), blocked);
    }

    private static Encryption byDefault(XmlInput xml) throws S3Exception {
        String algorithm = "";
        String keyId = "";
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "SSEAlgorithm" -> algorithm = oneOf(xml, "AES256", "aws:kms", "aws:kms:dsse");
                case "KMSMasterKeyID" -> keyId = xml.text().strip();
                default -> throw XmlInput.malformed(BY_DEFAULT + " has no " + xml.name());
            }
        }
        if (algorithm.isEmpty()) {
            throw XmlInput.malformed("SSEAlgorithm is missing");
        }
        return EncryptionHeaders.parseManagedEncryption(algorithm, keyId, "", false);
    }

    private static String oneOf(XmlInput xml, String... legal) throws S3Exception {
        String text = xml.text().strip();
        if (!List.of(legal).contains(text)) {
            throw XmlInput.malformed(xml.name() + " is one of " + String.join(", ", legal));
        }
        return text;
    }
}
