/** Text that users write or read, in the forms that all modules share: sizes, counts, safe printing and encodings. */
@NullMarked
package io.spillway.cluster.api.text;

import org.jspecify.annotations.NullMarked;
