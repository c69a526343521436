/** Connects imports and exports to the appliance: its configuration, its policies, and the answers of its API. */
@NullMarked
package io.spillway.appliance.transfer;

import org.jspecify.annotations.NullMarked;
