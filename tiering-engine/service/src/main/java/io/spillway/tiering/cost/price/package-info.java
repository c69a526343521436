/** The prices that apply to each target: list prices, contracts and local disks. */
@NullMarked
package io.spillway.tiering.cost.price;

import org.jspecify.annotations.NullMarked;
