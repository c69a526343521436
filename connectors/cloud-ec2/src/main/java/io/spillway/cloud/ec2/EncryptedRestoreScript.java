package io.spillway.cloud.ec2;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cloud.api.machine.RentedMachines.RestoreOrder;
import software.amazon.awssdk.core.sync.RequestBody;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A restore's arguments and key files, as an encrypted script for first-boot.sh. The script is staged in the bucket and
 * its key is in the user data, so neither is useful alone.
 *
 * @param key in hex; it is used once, so the counter may start at zero
 * @param sha256 the hash of the plaintext script
 */
record EncryptedRestoreScript(String key, String sha256, RequestBody body) {
    static EncryptedRestoreScript of(RestoreOrder order) {
        byte[] script = script(order).getBytes(UTF_8);
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[16]));
            return new EncryptedRestoreScript(HexFormat.of().formatHex(key),
                    HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(script)),
                    RequestBody.fromBytes(cipher.doFinal(script)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES and SHA-256", e);
        }
    }

    private static String script(RestoreOrder order) {
        StringBuilder script = new StringBuilder();
        order.arguments().forEach(word -> script.append("arguments+=('" + word.replace("'", "'\\''") + "')\n"));
        for (int i = 0; i < order.files().size(); i++) {
            RestoreOrder.FileOption file = order.files().get(i);
            script.append("""
                    echo '%s' | base64 -d >"$secrets/%d"
                    arguments+=('%s' "$secrets/%2$d")
                    """.formatted(file.base64(), i, file.option()));
        }
        return script.toString();
    }

    @Override
    public String toString() {
        return "the order of a restore";
    }
}
