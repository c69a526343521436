/**
 * Continuous protection and rollback: copies every write to a target, publishes recovery points, and returns buckets to
 * a moment.
 */
@NullMarked
package io.spillway.tier.protect;

import org.jspecify.annotations.NullMarked;
