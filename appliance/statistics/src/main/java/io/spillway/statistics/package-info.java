/**
 * The history behind the dashboard's charts. On the leader, {@code Statistics} samples all nodes, {@code TimeSeries}
 * stores a bounded, replicated history, and {@code UsageLedger} records each account's monthly usage.
 */
@NullMarked
package io.spillway.statistics;

import org.jspecify.annotations.NullMarked;
