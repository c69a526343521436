package io.spillway.cluster.placement;

import java.util.Optional;

import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class StoragePoliciesTest {
    private final StoragePolicies policies = StoragePolicies.single();

    private String adopted(String there, Optional<String> container, int nodes)
            throws ObjectStoreException.UnknownStoragePolicy {
        return policies.chooseForSiteReplica(new StoragePolicyName(there), container.map(StoragePolicyName::new), nodes)
                .name()
                .value();
    }

    @ParameterizedTest
    @CsvSource({"single, 3, double", "double, 1, single", "double, 3, double", "unknown, 3, double"})
    void whatIsStandardAtTheOtherSiteIsStandardHere(String there, int nodes, String here) throws Exception {
        assertThat(adopted(there, Optional.empty(), nodes)).isEqualTo(here);
    }

    @Test
    void whatABucketNamesHoldsAtBothSites() throws Exception {
        assertThat(adopted("single", Optional.of("single"), 3)).isEqualTo("single");
    }
}
