package io.spillway.cluster.api.registry;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
/**
 * The records and modules of functions, as rows named {@code ACCOUNT/ID}. The store does not interpret them: it
 * replicates them to all nodes and the standby, backs them up, and removes them with their account. See
 * docs/internals/formats/functions.md.
 */
public interface FunctionRows {
    /**
     * Begins the ID of a page of a module. Its name determines its content, and it is the only kind of row that is not
     * encrypted.
     */
    String MODULE = "module/";

    /** Equals an earlier stamp only if no row other than a module's has changed since. Answers from memory. */
    Object changeStamp();

    /** Equals an earlier stamp only if no bucket was created or deleted since. Answers from memory. */
    Object bucketStamp();

    List<ContainerName> buckets(AccountName account);

    /** The names with this prefix, in order, including those of damaged rows. */
    List<String> names(String prefix);

    Optional<String> find(String name) throws ObjectStoreException.Damaged;

    /** Waits until this node has every acknowledged change. Fails at a standby. */
    void awaitWritable(AccountName account) throws ObjectStoreException;

    boolean exists(AccountName account);

    /** Atomically stores rows by ID; an empty one is removed. Together they have at most 100 KiB. */
    void write(AccountName account, Map<String, String> rows) throws ObjectStoreException;
}
