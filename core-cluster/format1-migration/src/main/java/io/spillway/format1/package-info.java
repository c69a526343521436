/**
 * Migrates the metadata and backups of the first release (data format 1). It opens only copies of the old files, and writes through
 * the cluster's offline import, so it knows the old schema and not the current one. See
 * docs/internals/formats/format-1.md.
 */
@NullMarked
package io.spillway.format1;

import org.jspecify.annotations.NullMarked;
