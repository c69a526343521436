/** Imports and exports through the command line and the API of a packaged appliance. */
package io.spillway.system.transfer;
