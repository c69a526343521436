/**
 * The appliance's logs: messages, a line for each S3 request, and the audit log of administrative changes. Whoever logs
 * only puts a line into a bounded queue; a thread of its own writes it.
 */
@NullMarked
package io.spillway.appliance.log;

import org.jspecify.annotations.NullMarked;
