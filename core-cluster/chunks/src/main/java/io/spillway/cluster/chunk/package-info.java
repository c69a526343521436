/**
 * Chunk storage. {@code ChunkVolume} is the port, {@code DirectoryChunkVolume} implements it on a local file system,
 * and {@code BlockChecksums} verifies every read. A volume knows chunks only by ID and recorded owner; object layout
 * and placement are decided elsewhere.
 */
@NullMarked
package io.spillway.cluster.chunk;

import org.jspecify.annotations.NullMarked;
