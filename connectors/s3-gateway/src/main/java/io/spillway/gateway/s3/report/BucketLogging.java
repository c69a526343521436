package io.spillway.gateway.s3.report;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.access.AclSyntax;
import io.spillway.gateway.s3.access.Acls;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.BucketDocument;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;
/** Gets and puts a bucket's configuration of server access logging. */
public final class BucketLogging {
    static final String ENABLED = "LoggingEnabled";
    static final BucketDocument DOCUMENT = new BucketDocument("logging", """
            BucketLoggingStatus: LoggingEnabled?
            LoggingEnabled: TargetBucket TargetPrefix TargetGrants? TargetObjectKeyFormat?
            TargetGrants: Grant*
            Grant: Grantee Permission
            Grantee: ID? DisplayName? EmailAddress? URI?
            TargetObjectKeyFormat: SimplePrefix? PartitionedPrefix?
            SimplePrefix:
            PartitionedPrefix: PartitionDateSource?
            PartitionDateSource = EventTime|DeliveryTime
            TargetPrefix = .{0,512}
            Permission = FULL_CONTROL|READ|WRITE
            """);

    private final Containers containers;

    public BucketLogging(Containers containers) {
        this.containers = containers;
    }

    public S3Response get(S3Call call) throws ObjectStoreException {
        return DOCUMENT.get(containers, call)
                .orElseGet(() -> S3Response.xml(XmlOutput.inS3Namespace("BucketLoggingStatus")));
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlElement status = DOCUMENT.parseRequestBody(call);
        if (status.children().isEmpty()) {
            DOCUMENT.delete(containers, call);
            return S3Response.of(200);
        }
        if (status.find(ENABLED, "TargetObjectKeyFormat").filter(format -> format.children().size() > 1).isPresent()) {
            throw XmlInput.malformed("TargetObjectKeyFormat holds either SimplePrefix or PartitionedPrefix");
        }
        ContainerName target = ResourcePath.parseBucketName(status.requireText(ENABLED, "TargetBucket"))
                .inNamespace(call.namespace());
        AccountName owner = containers.configuration(call.bucket()).owner();
        try {
            if (!containers.configuration(target).owner().equals(owner)) {
                throw invalidTarget(target,
                        "The owner for the bucket to be logged and the target bucket must be the same.");
            }
        } catch (ObjectStoreException.NoSuchContainer _) {
            throw invalidTarget(target, "The target bucket for logging does not exist");
        }
        Optional<Acl.Request> grants = parseTargetGrants(status.children().getFirst(), owner);
        if (grants.isPresent()) {
            if (!containers.configuration(target).access().hasAcls()) {
                throw S3Exception.invalidArgument("TargetGrants", "",
                        "The target bucket does not allow ACLs; grant access to the logs in its bucket policy");
            }
            Acls.requireGrantees(call.namespace(), grants.get(), containers);
        }
        return DOCUMENT.put(containers, call, status);
    }

    /** The ACL of log objects, if the {@code LoggingEnabled} element has grants. */
    static Optional<Acl.Request> parseTargetGrants(XmlElement logging, AccountName owner) throws S3Exception {
        List<XmlElement> grants = logging.find("TargetGrants").map(XmlElement::children).orElse(List.of());
        return grants.isEmpty() ? Optional.empty() : Optional.of(AclSyntax.ofLogs(grants, owner));
    }

    private static S3Exception invalidTarget(ContainerName target, String message) {
        return new S3Exception(S3ErrorCode.INVALID_TARGET_BUCKET_FOR_LOGGING, message).withDetail("TargetBucket",
                target.localName());
    }
}
