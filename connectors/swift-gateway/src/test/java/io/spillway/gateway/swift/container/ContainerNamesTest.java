package io.spillway.gateway.swift.container;

import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.gateway.swift.request.SwiftPath;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ContainerNamesTest {
    private static String bucket(String account, String container) {
        return ContainerNames.derived(new SwiftPath(new AccountName(account), container, "")).localName();
    }

    /** Stored containers are found by this name. */
    @Test
    void theDerivationNeverChanges() {
        assertThat(bucket("default", "My Photos")).isEqualTo("my-photos-ee55cfd33f0cb38c");
    }

    @Test
    void everyContainerOfEveryAccountGetsALegalBucketOfItsOwn() {
        assertThat(Stream
                .of("a", "A", "a_b", "a b", "-", "..", "写真", "xn--a", "10.0.0.1", "x".repeat(255), "x".repeat(256))
                .flatMap(name -> Stream.of(bucket("one", name), bucket("two", name))))
                .doesNotHaveDuplicates().allMatch(ContainerName::isLegal);
    }
}
