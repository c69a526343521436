package io.spillway.appliance.admin.browser;

import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ScanSlotsTest {
    @Test
    void anAccountLeavesSlotsToOtherAccountsAndToAdministrators() {
        var slots = new ScanSlots("search", 2);
        slots.acquire(tenant("lab"));
        assertThatThrownBy(() -> slots.acquire(tenant("lab"))).hasMessageContaining("of this account");
        slots.acquire(tenant("sales"));
        assertThatThrownBy(() -> slots.acquire(tenant("legal"))).hasMessageContaining("must wait for others");
        slots.acquire(Optional.empty());
        slots.acquire(Optional.empty());
        assertThatThrownBy(() -> slots.acquire(Optional.empty())).hasMessageContaining("must wait for others");
        slots.release(tenant("lab"));
        slots.acquire(tenant("lab"));
    }

    private static Optional<AccountName> tenant(String name) {
        return Optional.of(new AccountName(name));
    }
}
