/**
 * The Micronaut factories that assemble a node, one for each feature, and the adapters between modules. No domain
 * logic.
 */
@NullMarked
package io.spillway.appliance.wiring;

import org.jspecify.annotations.NullMarked;
