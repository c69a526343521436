/** Site roles, switchover and failover, drills, and the writes that diverged at a former primary. */
@NullMarked
package io.spillway.replication.failover;

import org.jspecify.annotations.NullMarked;
