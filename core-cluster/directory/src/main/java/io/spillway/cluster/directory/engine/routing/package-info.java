/** Sends each command and query to the leader of its group, and caches the root group on other nodes. */
@NullMarked
package io.spillway.cluster.directory.engine.routing;

import org.jspecify.annotations.NullMarked;
