/** Listings of objects (V1 and V2) and of versions. */
@NullMarked
package io.spillway.gateway.s3.listing;

import org.jspecify.annotations.NullMarked;
