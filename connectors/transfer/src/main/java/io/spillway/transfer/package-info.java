/**
 * Imports and exports: what an operator requests, the port that each kind of transfer implements, and how results are counted.
 * The subpackages implement the port for folders and S3 sources, and run it as a durable job.
 */
@NullMarked
package io.spillway.transfer;

import org.jspecify.annotations.NullMarked;
