/**
 * Imports and exports. {@code Transfer} is the port that folder and S3 transfers implement, {@code TransferJobs}
 * schedules them as durable jobs, and {@code TransferRun} takes one through its plan, copy and comparison.
 */
@NullMarked
package io.spillway.transfer;

import org.jspecify.annotations.NullMarked;
