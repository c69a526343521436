/**
 * Targets as the engine sees them: looked up by name, verified by identity, and paused while they fail. The appliance
 * configures and opens them; other packages decide what moves there.
 */
@NullMarked
package io.spillway.tier.targets;

import org.jspecify.annotations.NullMarked;
