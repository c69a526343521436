/**
 * Deprecated aliases for the interface of the first release (format 1), listed in docs/operations/upgrade.md. Each
 * adapts a current route or response and holds no logic of its own. A deprecated flag, setting or field of something
 * current is declared with its owner.
 */
@NullMarked
package io.spillway.appliance.compat;

import org.jspecify.annotations.NullMarked;
