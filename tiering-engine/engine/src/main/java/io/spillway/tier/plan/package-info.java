/** What a change of a policy would do to the objects that it concerns, before anything changes. */
@NullMarked
package io.spillway.tier.plan;

import org.jspecify.annotations.NullMarked;
