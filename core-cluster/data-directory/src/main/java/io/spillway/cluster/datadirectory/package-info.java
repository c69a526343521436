/**
 * A node's data directory. {@code DataDirectory} locks and initialises it, {@code NodeIdentity} records its owner and
 * format, and {@code PrivateFile} writes its owner-only files atomically.
 */
@NullMarked
package io.spillway.cluster.datadirectory;

import org.jspecify.annotations.NullMarked;
