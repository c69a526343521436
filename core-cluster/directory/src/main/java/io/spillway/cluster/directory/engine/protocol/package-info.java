/**
 * The calls between the directories of two nodes: their routes and messages, and the clients that reach the other
 * members or the leader of a group. Nodes of the previous release use the same names, so routes, methods and record
 * components must keep them. It knows members and the root's feed of log entries, but neither a running replica nor the
 * server side.
 */
@NullMarked
package io.spillway.cluster.directory.engine.protocol;

import org.jspecify.annotations.NullMarked;
