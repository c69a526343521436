/** Copies metadata files from other members, for a node that is new, behind or damaged. */
@NullMarked
package io.spillway.cluster.directory.engine.recovery;

import org.jspecify.annotations.NullMarked;
