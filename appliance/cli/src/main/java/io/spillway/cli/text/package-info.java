/** Plain text for people, as commands and the demo print it. */
@NullMarked
package io.spillway.cli.text;

import org.jspecify.annotations.NullMarked;
