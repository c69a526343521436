/** Joins the survey of a share with the cost model, for the command line and as a job of the appliance. */
@NullMarked
package io.spillway.appliance.survey;

import org.jspecify.annotations.NullMarked;
