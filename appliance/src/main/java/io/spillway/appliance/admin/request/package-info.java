/** Checks the fields of each API request against its route, so that a typing mistake never widens an action. */
@NullMarked
package io.spillway.appliance.admin.request;

import org.jspecify.annotations.NullMarked;
