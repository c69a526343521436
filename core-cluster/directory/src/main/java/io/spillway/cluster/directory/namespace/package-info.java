/**
 * The namespace's tables in {@code directory.db}: meta0 (prefixes by group), meta1 (containers and their owners),
 * accounts with their usage, access keys, targets and policies. Like a container's file, it applies log commands and
 * records the last applied entry.
 */
@NullMarked
package io.spillway.cluster.directory.namespace;

import org.jspecify.annotations.NullMarked;
