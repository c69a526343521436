/** The routes and answers of protection, history and rollback. */
@NullMarked
package io.spillway.appliance.protect;

import org.jspecify.annotations.NullMarked;
