/**
 * The context in which a command is applied: the transaction, the stored outcomes of operations, and the rows that
 * describe the whole container, which are its header, epochs and protection settings. It knows only the schema.
 */
@NullMarked
package io.spillway.cluster.directory.container.transaction;

import org.jspecify.annotations.NullMarked;
