/** The responses of the routes that free a share. */
@NullMarked
package io.spillway.admin.free;

import org.jspecify.annotations.NullMarked;
