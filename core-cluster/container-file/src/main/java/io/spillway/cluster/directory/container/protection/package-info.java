/**
 * A bucket's protection against overwrites and deletes: its configuration, the state of keys at an earlier time,
 * rollbacks, and the writes after a recovery point. It reads what the package {@code history} records, and may know
 * the commands of every other subject.
 */
@NullMarked
package io.spillway.cluster.directory.container.protection;

import org.jspecify.annotations.NullMarked;
