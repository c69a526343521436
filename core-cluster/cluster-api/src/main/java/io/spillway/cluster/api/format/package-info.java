/**
 * Format levels: which release wrote what is stored, and what may be written now. See
 * docs/internals/adr/0037-format-levels.md.
 */
@NullMarked
package io.spillway.cluster.api.format;

import org.jspecify.annotations.NullMarked;
