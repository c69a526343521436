/** The folder that describes an appliance, and the commands that export, compare and apply it. */
@NullMarked
package io.spillway.cli.config;

import org.jspecify.annotations.NullMarked;
