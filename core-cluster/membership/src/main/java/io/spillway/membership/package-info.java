/**
 * Cluster membership: inviting, joining and removing nodes, the secrets that all nodes share, and rolling upgrades.
 */
@NullMarked
package io.spillway.membership;

import org.jspecify.annotations.NullMarked;
