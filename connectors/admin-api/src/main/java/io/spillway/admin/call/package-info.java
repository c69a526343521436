/**
 * The routes of the admin API as typed calls, a class for each feature. Calls with many optional fields take them as a
 * map, under the names in the OpenAPI document. {@code AdminCallsTest} checks every call against the controllers.
 */
@NullMarked
package io.spillway.admin.call;

import org.jspecify.annotations.NullMarked;
