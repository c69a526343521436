/** The interface to cloud providers whose virtual machines can host a second site. */
@NullMarked
package io.spillway.cloud.api.machine;

import org.jspecify.annotations.NullMarked;
