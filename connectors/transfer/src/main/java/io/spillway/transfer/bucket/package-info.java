/**
 * The appliance's side of a transfer: one bucket and prefix, the policies that govern it, and the free space behind it.
 */
@NullMarked
package io.spillway.transfer.bucket;

import org.jspecify.annotations.NullMarked;
