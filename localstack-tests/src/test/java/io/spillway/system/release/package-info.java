/** The two promises: programs written against a release keep working, and what a release stored opens in this build. */
@NullMarked
package io.spillway.system.release;

import org.jspecify.annotations.NullMarked;
