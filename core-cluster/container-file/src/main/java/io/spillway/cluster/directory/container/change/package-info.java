/**
 * A bucket's change log, its followers, and the replication progress of both sites. Commands record their changes
 * here, which also writes the events of the history. It knows versions, locations and the history. Sections are built
 * and applied in the package {@code site}.
 */
@NullMarked
package io.spillway.cluster.directory.container.change;

import org.jspecify.annotations.NullMarked;
