/**
 * The training workload that the build runs to create the AOT caches, so that later starts find classes loaded, linked
 * and profiled.
 */
@NullMarked
package io.spillway.appliance.training;

import org.jspecify.annotations.NullMarked;
