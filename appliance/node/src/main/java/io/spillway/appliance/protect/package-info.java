/** What each bucket would lose with this site, for the routes, the status and the metrics. */
@NullMarked
package io.spillway.appliance.protect;

import org.jspecify.annotations.NullMarked;
