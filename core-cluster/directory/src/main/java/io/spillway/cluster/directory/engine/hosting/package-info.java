/**
 * The replicas that run on this node, which {@link HostedGroups} opens and deletes as the group map demands, and the
 * node's view of the root group through a replica or a cache. It knows replicas and how to copy or found one. It only
 * follows the group map, and never changes it.
 */
@NullMarked
package io.spillway.cluster.directory.engine.hosting;

import org.jspecify.annotations.NullMarked;
