/** A bucket's history of overwrites and deletes, its rollbacks, and its protection queue. */
@NullMarked
package io.spillway.cluster.directory.container.history;

import org.jspecify.annotations.NullMarked;
