/**
 * Deletes unreferenced remote bytes by exact key and version, after verifying the target's identity. The cluster
 * collects local chunk files itself.
 */
@NullMarked
package io.spillway.tier.collect;

import org.jspecify.annotations.NullMarked;
