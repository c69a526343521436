/**
 * Implements the ports of tiering, replication and repair with commands and queries on bucket files. The adapters reach
 * buckets through routing, and know neither the server side nor the engine.
 */
@NullMarked
package io.spillway.cluster.directory.engine.adapter;

import org.jspecify.annotations.NullMarked;
