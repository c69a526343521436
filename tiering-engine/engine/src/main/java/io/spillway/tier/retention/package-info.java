/**
 * Carries compliance retention into targets whose bucket has object lock, so that the target's credentials cannot
 * destroy what the appliance refuses to delete. Governance retention and legal holds can be lifted at any time, and
 * stay here.
 */
@NullMarked
package io.spillway.tier.retention;

import org.jspecify.annotations.NullMarked;
