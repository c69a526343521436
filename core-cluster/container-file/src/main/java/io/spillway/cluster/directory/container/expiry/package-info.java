/**
 * Expires versions by rule within the limits of the expiry brake, restores them, and deletes them permanently. It
 * builds on the package {@code versioning}, and knows the exemptions of policies.
 */
@NullMarked
package io.spillway.cluster.directory.container.expiry;

import org.jspecify.annotations.NullMarked;
