/**
 * The decisions of the root's leader: it assigns nodes to Raft groups, creates and deletes buckets, gives each bucket a
 * group, and moves buckets between groups. A joining node's and a receiving replica's parts are here too. It acts
 * through routing and the protocol, and knows neither the server side nor the adapters.
 */
@NullMarked
package io.spillway.cluster.directory.engine.placement;

import org.jspecify.annotations.NullMarked;
