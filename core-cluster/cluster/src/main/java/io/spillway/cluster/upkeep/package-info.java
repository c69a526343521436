/**
 * Background maintenance of a node's volumes: garbage collection, orphan sweeps, repair, balancing, scrubbing and peer
 * monitoring. Decisions about objects belong to the directory's commits.
 */
@NullMarked
package io.spillway.cluster.upkeep;

import org.jspecify.annotations.NullMarked;
