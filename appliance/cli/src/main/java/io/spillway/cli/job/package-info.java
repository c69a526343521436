/** Commands that follow and control long-running work. */
@NullMarked
package io.spillway.cli.job;

import org.jspecify.annotations.NullMarked;
