package io.spillway.share.smb;

import io.spillway.transfer.TransferException.Refused;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SmbAddressTest {
    @ParameterizedTest
    @CsvSource({"SMB://NAS:445/Projects//Old 100%/, smb://nas/projects/Old 100%",
            "smb://[::1]:4450/c$, smb://[::1]:4450/c$"})
    void oneFolderHasOneAddress(String typed, String stored) throws Refused {
        assertThat(SmbAddress.parse(typed)).hasToString(stored);
    }

    @ParameterizedTest
    @ValueSource(strings = {"smb://bob:secret@nas/share", "smb://bob:sec/secret@nas/share", "smb://secret",
            "smb://nas:70000/secret", "smb://nas/share/../secret", "smb://nas/share/a\\secret",
            "smb://nas/share/a:secret"})
    void aMalformedAddressIsRefusedAndNotRepeated(String text) {
        assertThatThrownBy(() -> SmbAddress.parse(text)).isInstanceOf(Refused.class).hasMessageNotContaining("secret");
    }
}
