/**
 * A folder as a target: a local disk, a network mount or the front of a tape library. {@code DirectoryCloudStore}
 * implements the store, {@code DirectoryPut} publishes each object atomically as one synced file, and
 * {@code TargetFolder} guards the folder's identity and lock.
 *
 * <p>The format is in docs/internals/formats/directory-target.md. Nothing outside the folder is touched.
 */
@NullMarked
package io.spillway.cloud.directory;

import org.jspecify.annotations.NullMarked;
