/**
 * This node's running replica of one Raft group. {@link DirectoryGroup} opens its log and files; the other classes
 * propose through it, make its reads linearizable, catch it up and repair its damaged files. It knows the state
 * machine, the protocol and copies. Of other groups it knows only the root's namespace and time.
 */
@NullMarked
package io.spillway.cluster.directory.engine.replica;

import org.jspecify.annotations.NullMarked;
