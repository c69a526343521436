/**
 * Measures a share from its metadata alone. {@link io.spillway.share.survey.ShareSurvey} counts what
 * {@code ParallelWalk} finds. Nothing here opens a file or needs an appliance.
 */
@NullMarked
package io.spillway.share.survey;

import org.jspecify.annotations.NullMarked;
