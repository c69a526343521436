/**
 * Cluster membership. {@code ClusterMembership} invites, admits and removes nodes, {@code SharedSecrets} replicates key
 * files between them, and {@code Upgrade} raises the format level after a rolling upgrade.
 */
@NullMarked
package io.spillway.membership;

import org.jspecify.annotations.NullMarked;
