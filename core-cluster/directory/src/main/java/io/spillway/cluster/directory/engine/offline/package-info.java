/**
 * Operations on metadata that is closed: the migration of an old format, and the forced quorum of a surviving member.
 * They may replay the log and call other nodes, but know no running replica.
 */
@NullMarked
package io.spillway.cluster.directory.engine.offline;

import org.jspecify.annotations.NullMarked;
