/** Operations on targets: add, probe, evacuate, remove, and rotate the keys that they hold. */
@NullMarked
package io.spillway.tiering.targets.admin;

import org.jspecify.annotations.NullMarked;
