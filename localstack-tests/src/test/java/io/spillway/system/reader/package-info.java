/** Tests the standalone Python reader on targets that real nodes wrote. */
@NullMarked
package io.spillway.system.reader;

import org.jspecify.annotations.NullMarked;
