/** Readers for inventories of other systems (S3 Inventory, CSV, JSON, listings), the input of cost simulations. */
@NullMarked
package io.spillway.tiering.cost.inventory;

import org.jspecify.annotations.NullMarked;
