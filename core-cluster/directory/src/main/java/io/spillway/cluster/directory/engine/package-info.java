/**
 * Assembles the directory on one node. {@link DirectoryEngine} opens it, implements its ports, and runs the upkeep of
 * usage counts, idle uploads and expired outcomes. No package below may know this one. From the bottom, they are
 * member, storage, apply, protocol, copy, offline, replica, hosting, routing, placement, server, adapter and port, and
 * each knows only earlier ones. What a command does to a file is defined outside the engine.
 */
@NullMarked
package io.spillway.cluster.directory.engine;

import org.jspecify.annotations.NullMarked;
