/**
 * Where the data of a bucket is: metachunks, writes, packs with their verifications, the reverse directory, and
 * garbage notes. It knows only the transaction and the schema, so a version is just the ID of an owner here.
 */
@NullMarked
package io.spillway.cluster.directory.container.location;

import org.jspecify.annotations.NullMarked;
