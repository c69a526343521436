/**
 * The one answer to "can this version be read, and from where?", and the one walk over all that is kept. Every feature
 * that calls data safe or lost asks here. Nothing here changes metadata or a target.
 */
@NullMarked
package io.spillway.tier.evidence;

import org.jspecify.annotations.NullMarked;
