/** The narrow interfaces through which other modules use the directory. */
@NullMarked
package io.spillway.cluster.directory.engine.port;

import org.jspecify.annotations.NullMarked;
