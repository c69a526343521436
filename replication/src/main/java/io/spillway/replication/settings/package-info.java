/**
 * Replicates the kinds of state that the catalogue sends to the second site. Bucket contents travel in
 * {@code stream}.
 */
@NullMarked
package io.spillway.replication.settings;

import org.jspecify.annotations.NullMarked;
