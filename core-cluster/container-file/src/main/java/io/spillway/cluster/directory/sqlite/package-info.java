/**
 * Access to one SQLite file: format checks on opening, cached statements, row checksums, and the classification of
 * errors as file or volume failures. This package knows none of the directory's tables.
 */
@NullMarked
package io.spillway.cluster.directory.sqlite;

import org.jspecify.annotations.NullMarked;
