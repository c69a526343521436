/** Implements the ports of tiering, replication and repair with commands and queries on bucket files. */
@NullMarked
package io.spillway.cluster.directory.engine.adapter;

import org.jspecify.annotations.NullMarked;
