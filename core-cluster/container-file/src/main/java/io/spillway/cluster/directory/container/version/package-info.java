/**
 * The rows of current, noncurrent and expired versions, with their attributes, locks, renames, file times and read
 * times. It knows only the transaction and the schema. Inserting or deleting a version affects other tables too, and
 * belongs to the package {@code versioning}.
 */
@NullMarked
package io.spillway.cluster.directory.container.version;

import org.jspecify.annotations.NullMarked;
