/**
 * Long-running work. A kind of job extends {@link io.spillway.cluster.api.job.JobRunner} with its steps and its stored
 * form.
 */
@NullMarked
package io.spillway.cluster.api.job;

import org.jspecify.annotations.NullMarked;
