/** Server-side encryption on packaged appliances. */
@NullMarked
package io.spillway.system.encryption;

import org.jspecify.annotations.NullMarked;
