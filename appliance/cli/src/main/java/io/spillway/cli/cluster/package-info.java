/** Commands for nodes, volumes, the second site and their health. */
@NullMarked
package io.spillway.cli.cluster;

import org.jspecify.annotations.NullMarked;
