/**
 * What clouds charge: price books as files, each with its source and date, and the prices of one storage class. What a
 * policy would cost stands in the package {@code bill}.
 */
@NullMarked
package io.spillway.policy.price;

import org.jspecify.annotations.NullMarked;
