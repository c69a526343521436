/** The stream of changes and object data from the primary to the standby. */
@NullMarked
package io.spillway.replication.stream;

import org.jspecify.annotations.NullMarked;
