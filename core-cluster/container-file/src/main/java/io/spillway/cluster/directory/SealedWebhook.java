package io.spillway.cluster.directory;

import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;

/** A webhook as stored in the log and in {@code directory.db}, with a sealed URL and token. */
public record SealedWebhook(String name, Optional<AccountName> account, SealedSecret url, boolean inside,
        Optional<SealedSecret> token) {}
