/** Presents the survey of a share as text. */
@NullMarked
package io.spillway.cli.survey;

import org.jspecify.annotations.NullMarked;
