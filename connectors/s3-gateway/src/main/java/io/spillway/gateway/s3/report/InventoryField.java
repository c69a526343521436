package io.spillway.gateway.s3.report;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlInput;
/** The optional columns of an inventory report, in S3's order. */
enum InventoryField {
    SIZE("Size"), //
    LAST_MODIFIED("LastModifiedDate"), //
    ETAG("ETag"), //
    STORAGE_CLASS("StorageClass"), //
    MULTIPART("IsMultipartUploaded"), //
    REPLICATION("ReplicationStatus"), //
    ENCRYPTION("EncryptionStatus"), //
    RETAIN_UNTIL("ObjectLockRetainUntilDate"), //
    LOCK_MODE("ObjectLockMode"), //
    LEGAL_HOLD("ObjectLockLegalHoldStatus"), //
    ACCESS_TIER("IntelligentTieringAccessTier"), //
    BUCKET_KEY("BucketKeyStatus"), //
    CHECKSUM("ChecksumAlgorithm"), //
    OWNER("ObjectOwner");

    private final String title;

    InventoryField(String title) {
        this.title = title;
    }

    static Set<InventoryField> of(XmlElement inventory) throws S3Exception {
        Set<InventoryField> fields = EnumSet.noneOf(InventoryField.class);
        for (String name : inventory.find("OptionalFields").map(all -> all.childTexts("Field")).orElse(List.of())) {
            fields.add(Stream.of(values()).filter(field -> field.title.equals(name)).findFirst().orElseThrow(
                    () -> XmlInput.malformed("the field " + name + " is not one of " + List.of(values()))));
        }
        return fields;
    }

    /** Whether a listing has the value, so that the object need not be looked up. */
    boolean isListed() {
        return compareTo(REPLICATION) <= 0;
    }

    String value(ObjectStat stat, Containers.BucketConfiguration bucket) {
        return switch (this) {
            case SIZE -> Long.toString(stat.size());
            case LAST_MODIFIED -> HttpDates.formatForXml(stat.modified());
            case ETAG -> stat.etag();
            case STORAGE_CLASS -> stat.storageClass();
            case MULTIPART -> Boolean.toString(stat.etag().contains("-"));
            case REPLICATION, ACCESS_TIER -> "";
            case ENCRYPTION -> Envelope.of(stat.attributes()).map(envelope -> switch (envelope.encryption().kind()) {
                case S3 -> "SSE-S3";
                case KMS -> "SSE-KMS";
                case CUSTOMER -> "SSE-C";
            }).orElse("NOT-SSE");
            case BUCKET_KEY -> Envelope.of(stat.attributes()).map(Envelope::encryption)
                    .filter(used -> used.kind() == Encryption.Kind.KMS && used.bucketKey()).isPresent()
                            ? "ENABLED"
                            : "DISABLED";
            case OWNER -> bucket.access().effectiveAcl(stat.attributes().system(Acl.NAME), bucket.owner()).owner()
                    .value();
            case RETAIN_UNTIL ->
                stat.lock().retention().map(retention -> HttpDates.formatForXml(retention.until())).orElse("");
            case LOCK_MODE -> stat.lock().retention().map(retention -> retention.mode().name()).orElse("");
            case LEGAL_HOLD -> stat.lock().hold().map(Enum::name).orElse("");
            case CHECKSUM -> stat.checksums().isEmpty() ? "" : stat.checksums().getFirst().algorithm().name();
        };
    }

    @Override
    public String toString() {
        return title;
    }
}
