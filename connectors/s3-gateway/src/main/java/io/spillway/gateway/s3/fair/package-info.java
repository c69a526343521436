/** Fair sharing of gateway resources between accounts. */
@NullMarked
package io.spillway.gateway.s3.fair;

import org.jspecify.annotations.NullMarked;
