/**
 * The kinds of file server behind {@link io.spillway.share.server.Share}: a folder of this machine, which may be a
 * mount, and an SMB server. Nothing here knows a job or the ledger.
 */
@NullMarked
package io.spillway.share.server;

import org.jspecify.annotations.NullMarked;
