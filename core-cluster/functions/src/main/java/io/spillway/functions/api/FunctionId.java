package io.spillway.functions.api;

import io.spillway.cluster.api.name.AccountName;

/** A function's name is unique within its account. */
public record FunctionId(AccountName account, String name) {
    @Override
    public String toString() {
        return account + "/" + name;
    }
}
