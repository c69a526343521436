/** The life cycle of functions: versions, stored modules, quotas and recent runs. */
@NullMarked
package io.spillway.functions.registry;

import org.jspecify.annotations.NullMarked;
