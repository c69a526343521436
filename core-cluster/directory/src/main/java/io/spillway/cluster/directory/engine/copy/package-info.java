/**
 * Copies one file or a whole replica from other members, under a lease on their log, and defines how a file travels. It
 * knows the protocol and the storage, but no running replica; the caller decides when a copy is needed.
 */
@NullMarked
package io.spillway.cluster.directory.engine.copy;

import org.jspecify.annotations.NullMarked;
