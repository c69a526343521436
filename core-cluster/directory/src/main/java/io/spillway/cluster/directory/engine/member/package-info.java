/**
 * What a node brings to the directory: its identity as a member, and its settings. Every other package of the engine
 * may know this one, which knows none of them.
 */
@NullMarked
package io.spillway.cluster.directory.engine.member;

import org.jspecify.annotations.NullMarked;
