/**
 * The one scheduler for periodic background work. Threads that consume a queue or serve a request do not belong here.
 */
@NullMarked
package io.spillway.cluster.api.schedule;

import org.jspecify.annotations.NullMarked;
