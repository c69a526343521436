package io.spillway.functions.sandbox;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
/**
 * Everything that a module may import, as in docs/internals/formats/function-abi.md. In a signature, i is i32 and I is
 * i64.
 */
public enum HostCall {
    GET_EVENT("spillway", "ii:i"),
    GET_RESULT("spillway", "ii:i"), //
    STAT_OBJECT,
    LIST_OBJECTS,
    READ_OBJECT,
    WRITE_OBJECT,
    TAG_OBJECT,
    HTTP_REQUEST,
    GET_USAGE,
    LOG_LINE,
    REJECT,
    SET_CONTENT_TYPE,

    ARGS_GET("ii:i"),
    ARGS_SIZES_GET("ii:i"),
    ENVIRON_GET("ii:i"),
    ENVIRON_SIZES_GET("ii:i"), //
    CLOCK_RES_GET("ii:i"),
    CLOCK_TIME_GET("iIi:i"),
    RANDOM_GET("ii:i"),
    POLL_ONEOFF("iiii:i"), //
    FD_READ("iiii:i"),
    FD_WRITE("iiii:i"),
    FD_CLOSE("i:i"),
    FD_FDSTAT_GET("ii:i"),
    FD_FILESTAT_GET("ii:i"), //
    FD_PRESTAT_GET("ii:i"),
    FD_SEEK("iIii:i"),
    PROC_EXIT("i:"),
    SCHED_YIELD(":i"),

    /** WASI's calls for files and sockets. Standard libraries import them, so they link, and return an error. */
    UNSUPPORTED("", ""),
    /** The instruction memory.grow, which cannot be imported. */
    GROW("", "");

    private static final String WASI = "wasi_snapshot_preview1";

    private final String module;
    private final String signature;

    HostCall() {
        this("spillway", "iiii:i");
    }

    HostCall(String signature) {
        this(WASI, signature);
    }

    HostCall(String module, String signature) {
        this.module = module;
        this.signature = signature;
    }

    static Optional<HostCall> find(String module, String name) {
        return Stream.of(values()).filter(call -> !module.isEmpty() && call.module.equals(module)
                && call.name().toLowerCase(Locale.ROOT).equals(name)).findFirst()
                .or(() -> Optional.of(UNSUPPORTED)
                        .filter(_ -> module.equals(WASI) && name.matches("(fd|path|sock|proc)_[a-z_]+")));
    }

    boolean accepts(String declared) {
        return this == UNSUPPORTED ? declared.endsWith(":i") : signature.equals(declared);
    }

    public boolean isWasi() {
        return this == UNSUPPORTED || module.equals(WASI);
    }
}
