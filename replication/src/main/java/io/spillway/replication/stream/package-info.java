/** The stream of changes and object data from the primary to the secondary. */
@NullMarked
package io.spillway.replication.stream;

import org.jspecify.annotations.NullMarked;
