/**
 * The client side of the admin API, used by the command line, dashboard and demo. {@code AdminClient} sends requests
 * and distinguishes connection failures from error responses. {@code Call} describes one typed request.
 * {@code StatusAnswer}, the appliance's status, is the main response record.
 */
@NullMarked
package io.spillway.admin;

import org.jspecify.annotations.NullMarked;
