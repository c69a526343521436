/** Replication status, and the reports of verifications and drills. */
@NullMarked
package io.spillway.replication.status;

import org.jspecify.annotations.NullMarked;
