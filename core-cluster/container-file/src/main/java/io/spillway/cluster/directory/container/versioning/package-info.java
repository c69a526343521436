/**
 * How a version enters a bucket, becomes current or noncurrent, is set aside, and is removed. These steps span several
 * tables, and the commands of every subject are made of them. It knows versions, locations, intents, the history and
 * the settings, but no command.
 */
@NullMarked
package io.spillway.cluster.directory.container.versioning;

import org.jspecify.annotations.NullMarked;
