/**
 * Sends each command and query to the group that holds its bucket, on this node or another, and retries through
 * elections and moves. It knows the hosted replicas and the protocol. It reads where a bucket lives, and never decides
 * that.
 */
@NullMarked
package io.spillway.cluster.directory.engine.routing;

import org.jspecify.annotations.NullMarked;
