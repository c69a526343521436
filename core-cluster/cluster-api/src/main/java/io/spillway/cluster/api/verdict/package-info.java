/**
 * Verdicts that rest on evidence. A {@link io.spillway.cluster.api.verdict.Claim} lists the checks that it needs, and
 * holds only if each has a passing result, so a check that nobody ran can never look like one that passed. The classes
 * named {@code ...Claims} declare all claims of the product. The code that gathers the evidence lives with its feature.
 */
@NullMarked
package io.spillway.cluster.api.verdict;

import org.jspecify.annotations.NullMarked;
