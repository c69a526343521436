package io.spillway.gateway.s3.storageclass;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.storageclass.StorageClasses.Destination;

/**
 * The {@code x-amz-storage-class} of a write. The object is written to local disks like any other, and its move to the
 * class's target is queued before the client gets its answer.
 */
public final class RequestedClass {

    /** This request header is also stored with a multipart upload, to record its storage class until completion. */
    public static final String HEADER = "x-amz-storage-class";

    private final StorageClasses classes;

    public RequestedClass(StorageClasses classes) {
        this.classes = classes;
    }

    /**
     * The class to which the new object is to move; empty if it stays local. Refuses a class that cannot be honoured.
     */
    public Optional<String> of(S3Call call) throws S3Exception, ObjectStoreException {
        return of(call, ObjectStat.STANDARD);
    }

    /**
     * Returns the requested storage class like {@link #of(S3Call)}, but for a copy, which may always repeat its
     * source's class.
     */
    public Optional<String> of(S3Call call, String sourceClass) throws S3Exception, ObjectStoreException {
        Optional<String> asked = call.header(HEADER).filter(name -> !name.equals(ObjectStat.STANDARD));
        if (asked.isEmpty()) {
            return asked;
        }
        String name = asked.get();
        boolean repeated = name.equalsIgnoreCase(sourceClass);
        return switch (classes.destination(call.owner(), name)) {
            case Destination.Open _ when classes.acceptsObjects(call.namespace(), name) -> asked;
            case Destination.Open _ when repeated -> Optional.empty();
            case Destination.Open _ -> throw new S3Exception(S3ErrorCode.INVALID_STORAGE_CLASS,
                    "The target of this storage class is being evacuated or is out of service. Write the object"
                            + " as STANDARD")
                    .withDetail("StorageClassRequested", name);
            // The account sees this class because the operator's policy moves its objects there, and so it will the new
            // one.
            case Destination.Closed(String target) when repeated
                    || classes.isUsedByPolicy(call.owner(), call.bucket(), target) ->
                Optional.empty();
            case Destination.Closed _ when !call.account().equals(call.owner()) ->
                throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Access Denied");
            case Destination.Closed(String target) -> throw new S3Exception(S3ErrorCode.ACCESS_DENIED,
                    "Account " + call.owner() + " may not write objects to " + name + ", which is target " + target
                            + " here. The operator can allow it: "
                            + Shell.command("spillway", "target", "accounts", target, "--add", call.owner()));
            case Destination.Missing _ when repeated -> Optional.empty();
            case Destination.Missing _ -> throw new S3Exception(S3ErrorCode.INVALID_STORAGE_CLASS,
                    "The storage class you specified is not valid: no target here has it. Write the object as STANDARD,"
                            + " or ask the operator for a target of this class")
                    .withDetail("StorageClassRequested", name);
        };
    }

    /** Queues the move of an object that was just written. */
    public void queueMove(S3Call call, ObjectStat written, Optional<String> storageClass) throws ObjectStoreException {
        if (storageClass.isPresent()) {
            classes.move(call.context(), written.ref(), storageClass.get());
        }
    }

    /** The attributes of a new multipart upload, with the class that it asks for. */
    public ObjectAttributes withRequestedClass(S3Call call, ObjectAttributes attributes)
            throws S3Exception, ObjectStoreException {
        Map<String, String> headers = new TreeMap<>(attributes.headers());
        of(call).ifPresent(name -> headers.put(HEADER, name));
        return new ObjectAttributes(headers, attributes.metadata());
    }

    /** Queues the move that a completed upload has remembered, if its account may still use the target. */
    public void queueMoveForUpload(S3Call call, ObjectStat completed) throws ObjectStoreException {
        String name = completed.attributes().headers().get(HEADER);
        if (name != null && classes.destination(call.owner(), name) instanceof Destination.Open) {
            queueMove(call, completed, Optional.of(name));
        }
    }
}
