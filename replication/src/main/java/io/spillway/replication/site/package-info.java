/** What replication needs from the local site. */
@NullMarked
package io.spillway.replication.site;

import org.jspecify.annotations.NullMarked;
