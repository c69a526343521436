/**
 * The narrow interfaces through which other modules use the directory. They may name a member, the groups and an
 * adapter, but never the engine that implements them.
 */
@NullMarked
package io.spillway.cluster.directory.engine.port;

import org.jspecify.annotations.NullMarked;
