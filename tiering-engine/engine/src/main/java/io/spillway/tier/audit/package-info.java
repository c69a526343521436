/**
 * Audits targets: checks that every referenced remote object exists and is intact, and reports unreferenced ones. It
 * deletes no object from a target.
 */
@NullMarked
package io.spillway.tier.audit;

import org.jspecify.annotations.NullMarked;
