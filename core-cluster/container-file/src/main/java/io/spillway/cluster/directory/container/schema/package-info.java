/**
 * The schema of a container's file with its migrations, and the column encodings of IDs and keys. It knows no other
 * package of the container's file.
 */
@NullMarked
package io.spillway.cluster.directory.container.schema;

import org.jspecify.annotations.NullMarked;
