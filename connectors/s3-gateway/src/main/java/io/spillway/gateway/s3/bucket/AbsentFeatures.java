package io.spillway.gateway.s3.bucket;

import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;
/**
 * Features of S3 that no bucket can have. Tools read them all, so they get S3's responses for an unconfigured bucket.
 */
public final class AbsentFeatures {
    private final Containers containers;

    public AbsentFeatures(Containers containers) {
        this.containers = containers;
    }

    public S3Response getAcceleration(S3Call call) throws ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        return S3Response.xml(XmlOutput.inS3Namespace("AccelerateConfiguration"));
    }

    /** Lists the analytics, metrics or intelligent-tiering configurations, or gets one by its ID. */
    public S3Response listEmptyConfigurations(S3Call call, String root) throws S3Exception, ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        if (call.query().has("id")) {
            throw new S3Exception(S3ErrorCode.NO_SUCH_CONFIGURATION, "The specified configuration does not exist.");
        }
        return S3Response.xml(XmlOutput.inS3Namespace(root).element("IsTruncated", false));
    }

    /** Site replication keeps bucket names and has no filters, so it can honour no rule of S3's. */
    public S3Response handleReplicationRequest(S3Call call) throws S3Exception, ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        return switch (call.operation().method()) {
            case "DELETE" -> S3Response.of(204);
            case "GET" -> throw new S3Exception(S3ErrorCode.REPLICATION_CONFIGURATION_NOT_FOUND,
                    "The replication configuration was not found").withDetail("BucketName", call.bucket().localName());
            default -> throw new S3Exception(S3ErrorCode.NOT_IMPLEMENTED,
                    "Replication rules per bucket are not implemented. An operator can replicate to a second site"
                            + " instead; see: spillway site --help");
        };
    }
}
