package io.spillway.mount.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

import org.apache.hc.core5.io.IOCallback;
/** The body of a request. A retry writes it again. */
public record Body(long length, IOCallback<OutputStream> writer) {
    public static final Body EMPTY = of(new byte[0]);

    public static Body of(byte[] bytes) {
        return new Body(bytes.length, out -> out.write(bytes));
    }

    String md5() throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            writer.execute(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }
}
