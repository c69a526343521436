/** A bucket's change log, and the commands by which a secondary site applies it. */
@NullMarked
package io.spillway.cluster.directory.container.site;

import org.jspecify.annotations.NullMarked;
