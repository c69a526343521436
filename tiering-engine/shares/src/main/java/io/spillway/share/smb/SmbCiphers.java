package io.spillway.share.smb;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import com.hierynomus.mssmb2.SMB3EncryptionCipher;
import com.hierynomus.security.AEADBlockCipher;
import com.hierynomus.security.Cipher.CryptMode;
import com.hierynomus.security.SecurityException;
import com.hierynomus.security.bc.BCSecurityProvider;

/** The JDK's AES-GCM uses the processor's instructions. The JDK lacks the other algorithms of SMB. */
final class SmbCiphers extends BCSecurityProvider {
    private static final String GCM_NAME = SMB3EncryptionCipher.AES_128_GCM.getAlgorithmName();
    /** smbj asks for a cipher for each message, and creating one costs more than a small message's encryption. */
    private static final ThreadLocal<Gcm> GCM = ThreadLocal.withInitial(Gcm::new);

    @Override
    public AEADBlockCipher getAEADBlockCipher(String name) {
        return name.equals(GCM_NAME) ? GCM.get() : super.getAEADBlockCipher(name);
    }

    /**
     * smbj encrypts a message by {@link #doFinal} alone. To decrypt one, it gives a copy of the ciphertext to
     * {@link #update}, and the tag to {@link #doFinal}. The plaintext replaces that copy, where the JDK would allocate
     * two more arrays of its size.
     */
    private static final class Gcm implements AEADBlockCipher {
        private static final byte[] NONE = {};

        private final Cipher cipher;
        private byte[] message = NONE;
        /** Holds the ciphertext and its tag. Only a connection's one reading thread decrypts. */
        private byte[] joined = NONE;

        Gcm() {
            try {
                cipher = Cipher.getInstance(GCM_NAME);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("the JDK lacks AES-GCM", e);
            }
        }

        @Override
        public void init(CryptMode mode, byte[] key, GCMParameterSpec nonce) throws SecurityException {
            reset();
            try {
                cipher.init(mode == CryptMode.DECRYPT ? Cipher.DECRYPT_MODE : Cipher.ENCRYPT_MODE,
                        new SecretKeySpec(key, "AES"), nonce);
            } catch (GeneralSecurityException e) {
                throw new SecurityException(e);
            }
        }

        @Override
        public void updateAAD(byte[] bytes, int offset, int length) {
            cipher.updateAAD(bytes, offset, length);
        }

        @Override
        public byte[] update(byte[] bytes, int offset, int length) {
            if (message.length > 0 || length != bytes.length) {
                throw new IllegalStateException("smbj must pass the ciphertext as one whole array");
            }
            message = bytes;
            return NONE;
        }

        @Override
        public byte[] doFinal(byte[] bytes, int offset, int length) throws SecurityException {
            byte[] text = message;
            reset();
            try {
                if (text.length == 0) {
                    return cipher.doFinal(bytes, offset, length);
                }
                if (joined.length < text.length + length) {
                    joined = new byte[text.length + length];
                }
                System.arraycopy(text, 0, joined, 0, text.length);
                System.arraycopy(bytes, offset, joined, text.length, length);
                int _ = cipher.doFinal(joined, 0, text.length + length, text, 0);
                return text;
            } catch (GeneralSecurityException e) {
                throw new SecurityException(e);
            }
        }

        @Override
        public void reset() {
            message = NONE;
        }
    }
}
