/**
 * Assembles the directory: commands are proposed to the log, log entries are applied to the files, and a flusher
 * reports how far the files are durable. The adapters for the cluster API's directory ports live here. Sibling packages
 * define what each command does to a file.
 */
@NullMarked
package io.spillway.cluster.directory.engine;

import org.jspecify.annotations.NullMarked;
