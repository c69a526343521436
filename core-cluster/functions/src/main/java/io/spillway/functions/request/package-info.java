/** Functions that run during a GET or a PUT, on the node that serves the request. */
@NullMarked
package io.spillway.functions.request;

import org.jspecify.annotations.NullMarked;
