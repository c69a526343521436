package io.spillway.gateway.s3.storageclass;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;

/** The targets behind S3's storage classes, and behind the classes that listings show. */
public interface StorageClasses {

    /** Where the requests and lifecycle rules of an account move objects of a storage class. */
    sealed interface Destination {
        /** The class maps to a target that the account may use. */
        record Open() implements Destination {}

        /** The class maps to a target that the account may not use. */
        record Closed(String target) implements Destination {}

        record Missing() implements Destination {}
    }

    Destination destination(AccountName account, String storageClass);

    /** False while the target of this class is being evacuated, or cannot be opened. */
    boolean acceptsObjects(NamespaceName namespace, String storageClass);

    /** Whether the operator's policy of the bucket moves objects to this target. */
    boolean isUsedByPolicy(AccountName account, ContainerName bucket, String target);

    /**
     * Queues the move of exactly this version to its class, durably; {@code STANDARD} brings it back. Does nothing if
     * the version is there already, is gone, or a rule of the bucket's policy keeps it local.
     */
    void move(RequestContext context, ObjectRef version, String storageClass) throws ObjectStoreException;
}
