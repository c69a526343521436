/**
 * What repair, garbage collection, compaction and audits ask of a bucket, and the commands that change its chunk
 * files. It knows versions, locations, intents, the change log, policy candidates and the record of backups.
 */
@NullMarked
package io.spillway.cluster.directory.container.maintenance;

import org.jspecify.annotations.NullMarked;
