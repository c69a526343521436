/** Prometheus metrics: request meters, and state that is collected on each scrape. */
@NullMarked
package io.spillway.appliance.metrics;

import org.jspecify.annotations.NullMarked;
