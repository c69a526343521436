/**
 * Migrates the metadata and backups of the first release (data format 1). {@code Format1Migration} stages and installs
 * the new metadata, {@code ContainerReader} converts each bucket, and {@code MigratingRebuild} converts backups during
 * a restore.
 *
 * <p>The package opens only copies of the old files, and writes through the offline import, so it knows only the old
 * schema. See docs/internals/formats/format-1.md.
 */
@NullMarked
package io.spillway.format1;

import org.jspecify.annotations.NullMarked;
