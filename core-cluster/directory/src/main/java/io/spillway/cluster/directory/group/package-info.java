/**
 * The group's work index, {@code group.db}, which lists the containers with pending work so that no task scans them
 * all. Each row is derived from its container's file, is written after every log entry that changes it, and is rebuilt
 * by replay.
 */
@NullMarked
package io.spillway.cluster.directory.group;

import org.jspecify.annotations.NullMarked;
