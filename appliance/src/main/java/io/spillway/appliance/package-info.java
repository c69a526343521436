/**
 * The entry point of the appliance. {@code Main} runs the command line, {@code Appliance} starts and stops a node's
 * services, and {@code AdminServer} serves the admin API and dashboard.
 */
@NullMarked
package io.spillway.appliance;

import org.jspecify.annotations.NullMarked;
