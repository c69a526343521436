/** Imports and exports through the command line and the API of a packaged appliance. */
@NullMarked
package io.spillway.system.transfer;

import org.jspecify.annotations.NullMarked;
