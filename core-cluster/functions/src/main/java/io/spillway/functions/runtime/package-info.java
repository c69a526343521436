/** Invokes functions: the node's budget, the limits of an invocation, and the host calls. */
@NullMarked
package io.spillway.functions.runtime;

import org.jspecify.annotations.NullMarked;
