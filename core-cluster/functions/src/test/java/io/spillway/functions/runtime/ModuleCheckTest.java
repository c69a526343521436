package io.spillway.functions.runtime;

import java.util.HexFormat;

import io.spillway.functions.api.FunctionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ModuleCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (memory 1) | neither handle nor _start
            (import "env" "open" (func)) | unknown import env.open
            """)
    void aModuleThatCannotLinkIsRefused(String fields, String reason) {
        assertRefused(RuntimeFixture.wat("(module " + fields + ")"), reason);
    }

    @Tag("faults")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (import "spillway" "log_line" (func)) | wrong type
            (func (export "handle")) | return an i32
            (memory 65536) | raise --memory
            (table 10000000 funcref) | table entries
            (func) | one unshared memory
            (func (drop (v128.const i64x2 0 0))) | without SIMD
            """)
    void aModuleBeyondTheLimitsIsRefused(String fields, String reason) {
        assertRefused(RuntimeFixture.wat("(module " + fields + " (func (export \"_start\")))"), reason);
    }

    /** The last file declares a name of 2 GiB. */
    @ParameterizedTest
    @CsvSource({"'', not a WebAssembly module", "7f454c4602010100, not a WebAssembly module",
            "0061736d0d000100, component",
            "0061736d01000000017f, not a valid", "0061736d010000000005f0ffffff07, damaged"})
    void aDamagedFileIsRefused(String hex, String reason) {
        assertRefused(HexFormat.of().parseHex(hex), reason);
    }

    @Test
    void anOversizedModuleIsRefused() {
        assertRefused(new byte[ModuleCheck.MAX_BYTES + 1], "release mode");
    }

    private static void assertRefused(byte[] wasm, String reason) {
        assertThatThrownBy(() -> ModuleCheck.check(wasm, RuntimeFixture.LIMITS)).isInstanceOf(FunctionException.class)
                .hasMessageContaining(reason);
    }
}
