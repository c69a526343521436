/** Presents the survey of a share as text, and as a page. */
@NullMarked
package io.spillway.cli.survey;

import org.jspecify.annotations.NullMarked;
