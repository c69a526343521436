/**
 * Releases local bytes after the rule's keep time and the grace period. It rechecks the policy, gets the proof of
 * {@link io.spillway.tier.release.CopyVerifier}, which imports and freeing need too, and makes one conditional commit.
 * A failed verification revokes the move and raises an alarm.
 * The commit leaves the actual deletion to garbage collection.
 */
@NullMarked
package io.spillway.tier.release;

import org.jspecify.annotations.NullMarked;
