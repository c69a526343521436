/**
 * Answers the calls of other nodes on the routes of the protocol. It knows the hosted replicas and placement. Only the
 * engine knows this package; clients know the protocol instead.
 */
@NullMarked
package io.spillway.cluster.directory.engine.server;

import org.jspecify.annotations.NullMarked;
