/**
 * The scans by which policies select versions, and the facts that are recorded for them: reads, exemptions and
 * checkpoints. It knows versions, intents and the change log, and never inserts or deletes a version.
 */
@NullMarked
package io.spillway.cluster.directory.container.policy;

import org.jspecify.annotations.NullMarked;
