/**
 * Transfers as durable jobs. Their state is in the directory, and the leader runs them.
 */
@NullMarked
package io.spillway.transfer.job;

import org.jspecify.annotations.NullMarked;
