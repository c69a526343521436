package io.spillway.keys;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Locale;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class RecoveryKeyTest {
    private static final byte[] SECRET = "a key".getBytes(StandardCharsets.US_ASCII);
    private final SecureRandom random = new SecureRandom();

    @Test
    void itOpensWhatItsPublicHalfHasWrapped() {
        for (int i = 0; i < 50; i++) {
            RecoveryKey key = RecoveryKey.create(random);
            RecoveryKey written = RecoveryKey.parse(" " + key.text().toLowerCase(Locale.ROOT).replace('-', ' ') + "\n");

            assertThat(key.text()).matches("([A-Z2-7]{4}-){13}[A-Z2-7]{4}");
            assertThat(written.publicHalf()).isEqualTo(key.publicHalf());
            assertThat(written.unwrap(key.publicHalf().wrap(SECRET, "purpose", random), "purpose")).isEqualTo(SECRET);
        }
    }

    /** Compared with another implementation: the package cryptography of Python. */
    @Test
    void itsPublicHalfIsThatOfX25519() {
        RecoveryKey key = RecoveryKey.create(new SecureRandom() {
            @Override
            public void nextBytes(byte[] bytes) {
                for (int i = 0; i < bytes.length; i++) {
                    bytes[i] = (byte) (i + 1);
                }
            }
        });
        assertThat(key.publicHalf().hex())
                .isEqualTo("07a37cbc142093c8b755dc1b10e86cb426374ad16aa853ed0bdfc0b2b86d1c7c");
    }

    @Test
    void anotherKeyOrPurposeOpensNothing() {
        RecoveryKey key = RecoveryKey.create(random);
        byte[] wrapped = key.publicHalf().wrap(SECRET, "one", random);

        assertThatIllegalArgumentException().isThrownBy(() -> key.unwrap(wrapped, "two"));
        assertThatIllegalArgumentException().isThrownBy(() -> RecoveryKey.create(random).unwrap(wrapped, "one"));
        assertThat(key.toString()).doesNotContain(key.text());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 17, 40, 68})
    void aSlipOfThePenIsTold(int at) {
        String text = RecoveryKey.create(random).text();
        char other = text.charAt(at) == 'A' ? 'B' : 'A';

        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecoveryKey.parse(text.substring(0, at) + other + text.substring(at + 1)))
                .withMessageContaining("a letter").withMessageNotContaining(text.substring(0, 4));
        assertThatIllegalArgumentException().isThrownBy(() -> RecoveryKey.parse(text.substring(1)))
                .withMessageContaining("14 groups");
        assertThatIllegalArgumentException().isThrownBy(() -> RecoveryKey.parse(text.replaceFirst(".", "0")))
                .withMessageContaining("character 1 is the digit 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u2013", "\u2011", "\u2212", "\u00a0", "-\u00ad\r\n", "\u200b-"})
    void aKeyFromADocumentIsRead(String separator) {
        String text = RecoveryKey.create(random).text();

        assertThat(RecoveryKey.parse("\ufeff\u201c" + text.replace("-", separator) + "\u201d").text()).isEqualTo(text);
    }

    @Test
    void aRefusalNamesWhatIsNotPartOfAKey() {
        String text = RecoveryKey.create(random).text();

        assertThatIllegalArgumentException().isThrownBy(() -> RecoveryKey.parse("Recovery key: " + text))
                .withMessageContaining("character 13 is U+003A COLON");
        assertThatIllegalArgumentException().isThrownBy(() -> RecoveryKey.parse("{\\rtf1\\ansi " + text + "}"))
                .withMessageContaining("plain text");
    }
}
