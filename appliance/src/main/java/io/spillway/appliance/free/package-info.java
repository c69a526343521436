/** Connects the jobs that free shares to the tiering engine and the admin API. */
@NullMarked
package io.spillway.appliance.free;

import org.jspecify.annotations.NullMarked;
