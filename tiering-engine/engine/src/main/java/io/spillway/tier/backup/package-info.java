/**
 * Backs up container files and the namespace file to targets, and defines the backups' names. Local bytes are released
 * only after a backup includes their move's commit, so the node never holds the only pointers to them.
 */
@NullMarked
package io.spillway.tier.backup;

import org.jspecify.annotations.NullMarked;
