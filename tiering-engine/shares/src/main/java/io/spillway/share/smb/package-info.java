/**
 * Speaks SMB 2 and 3 to a file server, without a mount. This is the only package that knows smbj. It translates the
 * protocol into files and attributes, and leaves the decision what to copy or remove to its callers.
 */
@NullMarked
package io.spillway.share.smb;

import org.jspecify.annotations.NullMarked;
