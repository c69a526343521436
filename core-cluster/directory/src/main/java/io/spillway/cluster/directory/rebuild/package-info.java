/**
 * Rebuilds a lost node's directory from backups of its files. This package reconciles rows and files; the code that
 * rewrites a file lives beside its schema. The result is published atomically.
 */
@NullMarked
package io.spillway.cluster.directory.rebuild;

import org.jspecify.annotations.NullMarked;
